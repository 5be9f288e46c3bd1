# VHS renders three scenes of the run that make record-tour recorded. The replay shortens long waits.
# Each Sleep must be shorter than the tour's pause, after which the next scene starts.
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
Type "clear; asciinema play --idle-time-limit 2 dist/tour.cast"
Enter

Wait+Screen@5m /A template bug deletes nothing/
Show
Wait+Screen@1m /original UID and data/
Sleep 1500ms
Hide

Wait+Screen@5m /A bad release stops/
Show
Wait+Screen@1m /original UID and data/
Sleep 1500ms
Hide

Wait+Screen@5m /A pruned XR is not deleted/
Show
Wait+Screen@1m /original UID and data/
Sleep 1500ms
