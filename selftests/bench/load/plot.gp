# SPDX-License-Identifier: GPL-2.0
# gnuplot -e "from='FILE'" plot.gp >load.svg
# FILE has the lines of guest.sh.
set terminal svg size 760,440 dynamic background rgb "white" font "sans,13"
set title "Writes with 3, 16, 64 and 256 clients"
set logscale y
set xlabel "writes a second"
set ylabel "median latency, ms"
set xrange [0:]
set grid

names = system("awk '$1 == \"run\" && $3 == 16 { printf \"%s \", $2 }' ".from)
colours = "#0072b2 #009e73 #cc79a7 #d55e00"
plot for [i = 1:words(names)] "< grep '^run ".word(names, i)." ' ".from using 5:($8 / 1e6) \
	with linespoints lw 2 pt 3 + 2 * i lc rgb word(colours, i) title word(names, i)
