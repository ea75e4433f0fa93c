module enc.local/images/pause

go 1.27.0
