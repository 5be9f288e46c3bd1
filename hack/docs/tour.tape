# VHS renders the run that make record-tour recorded. The replay shortens long waits.
Output dist/tour/

Set FontFamily "DejaVu Sans Mono"
Set FontSize 15
Set LetterSpacing 0
Set LineHeight 1.05
Set Width 970
Set Height 590
Set Padding 16
Set Framerate 2
Set CursorBlink false

Hide
Type "clear; asciinema play --idle-time-limit 3 dist/tour.cast"
Enter
Wait+Screen@1m /Starting/
Show
Wait+Screen@10m /tour: passed/
