# Draws the ratios of bench/scale with their intervals, and the line of linear growth. A point that does not count is drawn hollow.
# Each line has a series, the stores, the rate, the ratio to the first size, its bounds, and whether the point counts.
function x(stores) { return 60 + 380 * stores / most }
function y(ratio) { return 230 - 180 * ratio / top }
BEGIN { split("#1f6feb #d55e00 #009e73 #cc79a7 #e69f00 #56b4e9", colors, " ") }
{
  if (!($1 in number)) { number[$1] = ++series; names[series] = $1 }
  of[NR] = number[$1]; count[NR] = $2; rate[NR] = $3; ratio[NR] = $4; low[NR] = $5; high[NR] = $6; counts[NR] = $7
  doubtful += !$7
  if ($2 > most) most = $2
  if ($6 > top) top = $6
}
END {
  linear = most / count[1]
  if (linear > top) top = linear
  printf "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 570 %d' width='570' font-family='sans-serif' font-size='13' fill='#222'>\n", 262 + 18 * series
  print "<rect width='100%' height='100%' fill='white'/>"
  printf "<text x='10' y='22' font-weight='bold'>%s</text>\n", title
  print "<path d='M60 40V230H480' fill='none' stroke='#888'/>"
  for (i = 0; i <= top; i += 1 + int(top / 8)) printf "<text x='52' y='%.0f' text-anchor='end'>%d×</text>\n", y(i) + 4, i
  printf "<path d='M60 230L%.0f %.0f' stroke='#888' stroke-dasharray='4 4'/>\n", x(most), y(linear)
  print "<path d='M380 215h24' stroke='#888' stroke-dasharray='4 4'/><text x='410' y='219'>linear</text>"
  if (doubtful) print "<circle cx='392' cy='197' r='4' fill='white' stroke='#888'/><text x='410' y='201'>does not count</text>"
  for (i = 1; i <= NR; i++) {
    color = colors[of[i]]; at = x(count[i]) + 6 * of[i] - 3 * series - 3
    curve[of[i]] = curve[of[i]] sprintf("%s%.0f %.0f", curve[of[i]] == "" ? "M" : "L", at, y(ratio[i]))
    printf "<path d='M%.0f %.0fV%.0f' stroke='%s'/>", at, y(low[i]), y(high[i]), color
    printf "<circle cx='%.0f' cy='%.0f' r='4' fill='%s' stroke='%s'/>", at, y(ratio[i]), counts[i] ? color : "white", color
    printf "<text x='%.0f' y='%d' text-anchor='middle' fill='%s'>%.0f (%.1f×)</text>\n", x(count[i]), 250 + 18 * of[i], color, rate[i], ratio[i]
    if (of[i] == 1) printf "<text x='%.0f' y='250' text-anchor='middle'>%d stores</text>\n", x(count[i]), count[i]
  }
  for (i = 1; i <= series; i++) {
    printf "<path d='%s' fill='none' stroke='%s' stroke-width='2'/>", curve[i], colors[i]
    printf "<text x='52' y='%d' text-anchor='end' fill='%s'>%s</text>\n", 250 + 18 * i, colors[i], names[i]
  }
  print "</svg>"
}
