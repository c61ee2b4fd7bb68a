# Summarizes interleaved measurements. Sourced by the benchmarks, which write "LABEL KIND FIGURE…" lines to $dir/rows.

# median LABEL KIND COLUMN: the server's figures from the turn with the median value in this column
median() {
  awk -v label="$1" -v kind="$2" '$1 == label && $2 == kind { $1 = $2 = ""; print }' "$dir/rows" | sort -n -k "$3,$3" |
    awk '{ line[NR] = $0 } END { print line[int((NR + 1) / 2)] }'
}

# ratio LABEL OTHER KIND COLUMN: the median of the ratios within each turn, because a shared host's speed drifts
ratio() {
  awk -v label="$1" -v other="$2" -v kind="$3" -v column="$4" '$2 == kind { figure[$1, ++turns[$1]] = $(column + 2) }
    END { for (i = 1; i <= turns[label]; i++) if (figure[label, i] * figure[other, i]) print figure[label, i] / figure[other, i] }' "$dir/rows" |
    sort -n | awk '{ value[NR] = $1 } END { print NR ? sprintf("%.2f", (value[int((NR + 1) / 2)] + value[int(NR / 2) + 1]) / 2) : "-" }'
}
