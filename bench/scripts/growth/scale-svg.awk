# Draws the rows of bench/scale with their rates and their ratios to the first row, beside the line of linear growth. A row that does not count is drawn hollow.
function x(stores) { return 60 + 400 * stores / count[NR] }
function y(rate) { return 230 - 180 * rate / top }
{ count[NR] = $2; puts[NR] = $3; counts[NR] = $(NF - 1) == "yes"; doubtful += !counts[NR]; if ($3 > top) top = $3 }
END {
  linear = puts[1] * count[NR] / count[1]
  if (linear > top) top = linear
  print "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 570 280' width='570' font-family='sans-serif' font-size='13' fill='#222'>"
  print "<rect width='570' height='280' fill='white'/>"
  printf "<text x='60' y='22' font-weight='bold'>Puts per second; %s</text>\n", title
  print "<path d='M60 40V230H480' fill='none' stroke='#888'/><text x='52' y='234' text-anchor='end'>0</text>"
  printf "<path d='M60 230L%.0f %.0f' stroke='#888' stroke-dasharray='4 4'/>\n", x(count[NR]), y(linear)
  print "<path d='M380 205h24' stroke='#888' stroke-dasharray='4 4'/><text x='410' y='209'>linear</text>"
  if (doubtful) print "<circle cx='392' cy='187' r='4' fill='white' stroke='#1f6feb'/><text x='410' y='191'>does not count</text>"
  for (i = 1; i <= NR; i++) {
    curve = curve sprintf("%s%.0f %.0f", i == 1 ? "M" : "L", x(count[i]), y(puts[i]))
    printf "<circle cx='%.0f' cy='%.0f' r='4' fill='%s' stroke='#1f6feb'/>", x(count[i]), y(puts[i]), counts[i] ? "#1f6feb" : "white"
    printf "<text x='%.0f' y='%.0f'>%.0f (%.1f×)</text>", x(count[i]) + 8, y(puts[i]) + 16, puts[i], puts[i] / puts[1]
    printf "<text x='%.0f' y='250' text-anchor='middle'>%d stores</text>\n", x(count[i]), count[i]
  }
  printf "<path d='%s' fill='none' stroke='#1f6feb' stroke-width='2'/>\n</svg>\n", curve
}
