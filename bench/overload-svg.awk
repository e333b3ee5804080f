# Draws the rows of bench/overload: successful requests, and the light client's p99, over the offered load.
BEGIN {
  FS = "\t"
  split("#0072b2 #e69f00 #009e73 #d55e00 #cc79a7 #56b4e9 #000000 #999933 #882255", colours, " ")
}
NR > 1 && $2 == 0 { best[$1] = $4; if ($3 != "-") add_quiet($7 + 0); next }
NR > 1 {
  if (!($1 in points)) kinds[++count] = $1
  n = ++points[$1]
  factor[$1, n] = $2; rate[$1, n] = $4; p99[$1, n] = $6 + 0
  if ($4 > best[$1]) best[$1] = $4
}

# Keeps the quiet p99s sorted. Their median is the base, since a single one may include a flush.
function add_quiet(millis,  i) {
  for (i = ++quiets; i > 1 && quiet[i - 1] > millis; i--) quiet[i] = quiet[i - 1]
  quiet[i] = millis
}
function x(left, value) { return left + 280 * log(value) / log(10) }
function rate_y(share) { return 260 - 220 * share }
function slower_y(times) { return 260 - 220 * log(times < 1 ? 1 : times > 100 ? 100 : times) / log(100) }
function text(at_x, at_y, anchor, words, colour) {
  printf "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n", at_x, at_y, anchor, colour ? colour : "#333", words
}
function level(left, y, words, aim) {
  printf "<path d=\"M%d %dh280\" stroke=\"%s\"/>\n", left, y, aim ? "#333\" stroke-dasharray=\"4" : "#ddd"
  text(left - 6, y + 4, "end", words)
}
function panel(left, title) {
  text(left + 140, 22, "middle", title)
  text(x(left, 1), 278, "middle", 1); text(x(left, 2), 278, "middle", 2); text(x(left, 10), 278, "middle", 10)
  text(left + 140, 298, "middle", "target load ÷ capacity")
}
function line(path, colour) { printf "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>\n", path, colour }

END {
  print "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 840 310\" font-family=\"sans-serif\" font-size=\"12\">"
  print "<rect width=\"840\" height=\"310\" fill=\"white\"/>"
  panel(50, "successful requests ÷ best rate")
  level(50, rate_y(0), 0); level(50, rate_y(0.5), 0.5); level(50, rate_y(0.8), "aim", 1); level(50, rate_y(1), 1)
  panel(400, "light client: p99 ÷ quiet p99")
  for (times = 1; times <= 100; times *= 10) level(400, slower_y(times), times)
  level(400, slower_y(5), "aim", 1)
  for (k = 1; k <= count; k++) {
    kind = kinds[k]; rates = latencies = ""
    for (n = 1; n <= points[kind]; n++) {
      if (best[kind] > 0) rates = rates sprintf("%d,%d ", x(50, factor[kind, n]), rate_y(rate[kind, n] / best[kind]))
      if (p99[kind, n] > 0) latencies = latencies sprintf("%d,%d ", x(400, factor[kind, n]), slower_y(p99[kind, n] / quiet[int((quiets + 1) / 2)]))
    }
    line(rates, colours[k]); line(latencies, colours[k])
    text(705, 30 + 20 * k, "start", kind, colours[k])
  }
  print "</svg>"
}
