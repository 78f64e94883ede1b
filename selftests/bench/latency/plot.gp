# SPDX-License-Identifier: GPL-2.0
# gnuplot -e "from='FILE'" plot.gp >latency.svg
# FILE has the lines of guest.sh. What it lacks is left out.
set terminal svg size 960,460 dynamic background rgb "white" font "sans,13"
set logscale x
set xlabel "ms"
set ylabel "% of puts done"
set yrange [0:100]
set style data lines
set bmargin 8
set grid xtics mxtics ytics
set key outside bottom center vertical maxrows 4 samplen 2 font ",11"

curve(run) = "< awk '/^run ".run." / { for (i = 8; i <= NF; i++) print $i / 1e6, i - 8 }' ".from
has(run) = int(system("grep -c '^run ".run." ' ".from." || true"))
names = "library paxos-etcd etcd"
colours = "#0072b2 #009e73 #d55e00"

set xtics add (0.5)

set multiplot layout 1,2
do for [panel = 1:2] {
	settings = panel == 1 ? "lan gateway0,1 etcd0,1" : "loss2 gateway2,1 etcd2,1"
	put(i, host) = word(settings, i)." ".host." put"
	set title panel == 1 ? "One client, no loss" : "One client, 2 % loss"
	set xrange [0.3:panel == 1 ? 20 : 1000]
	curves = has("lan 1 floor") ? ', curve("lan 1 floor") lc "black" title "floor"' : ""
	do for [i = 1:3] for [host = 1:2] {
		if (has(put(i, host))) {
			curves = curves.sprintf(', curve("%s") lw 2 dt %d lc "%s" title "%s, %s"', \
				put(i, host), host, word(colours, i), word(names, i), \
				word("leader follower", host))
		}
	}
	eval 'plot 0 lc "black" notitle'.curves
}
unset multiplot
