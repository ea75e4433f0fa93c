module enc.local/images/demo

go 1.27.0
