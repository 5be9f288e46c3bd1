# Recorded by TestRecord. Never edit or regenerate this file.
background-db:
  data: rows of background-db
  password: 3C3RX4HNNGZON3OIJO7BL2CBH6
  settings:
    region: north
double-db:
  data: rows of double-db
  password: ZZVF4QDLVFV3YTTWWBTF7PO7PH
  settings:
    region: north
double-other:
  data: rows of double-other
  password: ZZVF4QDLVFV3YTTWWBTF7PO7PH
  settings:
    region: north
foreground-db:
  data: rows of foreground-db
  password: TPII5LLFOYZ76KT25OA63FNKA6
  settings:
    region: north
gone-db:
  data: rows of gone-db
  password: EFEF545BF5HAZ377JJCPSPRKSN
  settings:
    region: north
payments-db:
  data: rows of payments-db
  password: XK6SGG4OZEUCFRB4RL5HMCN4MH
  settings:
    region: north
pruned-db:
  data: rows of pruned-db
  password: G6WJ2WDXN5LYZ55VC55Q3ESKEP
  settings:
    region: north
pruned-other:
  data: rows of pruned-other
  password: G6WJ2WDXN5LYZ55VC55Q3ESKEP
  settings:
    region: north
recreated-db:
  data: rows of recreated-db
  password: 2OYRBZUIHB7DBFYOT7EKVI6AAE
  settings:
    region: north
shared:
  data: rows of shared
  password: UQ5MD6IS3S343VUIE4HB6W7IBZ
  settings:
    region: north
single-db:
  data: rows of single-db
  password: 5P3AJQJUBPZMYE6A3VPHSPA453
  settings:
    region: north
