# SPDX-License-Identifier: GPL-2.0
# gnuplot -e "from='FILE'" plot.gp >store.svg
set terminal svg size 720,440 dynamic background rgb "white" font "sans,13"
set title "Cost of a request by the size of the store"
set logscale xy
set xrange [8e3:1.25e6]
set yrange [1e4:2e7]
set format xy "%.0s %c"
set xlabel "keys"
set ylabel "instructions"
set grid
set key outside bottom center horizontal
rows(name) = "< grep '^".name." ' ".from
plot rows("page") using 2:3 with linespoints pt 7 title "500 keys and their count", \
	rows("put") using 2:3 with linespoints pt 5 title "put", \
	rows("count") using 2:3 with linespoints pt 9 title "count", \
	rows("get") using 2:3 with linespoints pt 13 title "get"
