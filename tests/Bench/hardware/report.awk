# Prints a table for each set-up. A line of input has: disks, figure, server, median, interquartile range.
{ median[$1, $2, $3] = $4; range[$1, $2, $3] = $5 }

function cell(figure, server,    value, spread) {
  if (!((disks, figure, server) in median)) return ""
  value = median[disks, figure, server]
  if (value < 0.005) return 0
  if (range[disks, figure, server]) spread = sprintf(" ±%.0f %%", 50 * range[disks, figure, server] / value)
  return sprintf(value < 10 ? "%.2f" : "%.0f", value) spread
}

function ours(setup, figure) { return (setup, figure, "nasgate") in median ? median[setup, figure, "nasgate"] : 0 }

function row(figure, title, whole, name,    share) {
  if (!((disks, figure, "nasgate") in median)) return
  if (whole) share = sprintf("%.2f of %s", ours(disks, figure) / whole, name)
  printf "| %s | %s | %s | %s | %s | %s |\n", title, cell(figure, "nasgate"), share,
    cell(figure, "gluster"), cell(figure, "ganesha"), cell(figure, "samba")
}

function table(    limit, name) {
  printf "\n%s: the line carries %.0f MiB/s; flushes a second: %s\n\n", disks, line, cell("flushes", "disk")
  print "| | Nasgate | share | GlusterFS | Ganesha | Samba |\n|---|---|---|---|---|---|"
  limit = median[disks, "flushes", "disk"]
  name = disks == "mixed" ? "SSDs alone" : "the flushes"
  row("nfs-write", "large write, NFS, MiB/s", line, "the line")
  row("smb-write", "large write, SMB, MiB/s", line, "the line")
  row("sent", "bytes sent for each byte written")
  row("cold-read", "cold read, MiB/s", line, "the line")
  row("creates", "creates a second", disks == "mixed" ? ours("ssd", "creates") : limit, name)
  row("creates-beside", "the same during a large write", ours(disks, "creates"), "the rate alone")
  row("small", "small files a second, SMB", disks == "mixed" ? ours("ssd", "small") : limit, name)
  row("nfs-tree", "write a tree, NFS, files/s")
  row("smb-tree", "write a tree, SMB, files/s")
  row("cold-tree", "cold read of the tree, SMB, files/s")
  row("mkdir-median", "`mkdir` and `rmdir` under load, median, s")
  row("mkdir-longest", "the same, longest, s")
  row("refill", "refill of a machine, MiB/s", line, "the line")
  row("refill-sent", "the share of it that the owner sends")
  row("refill-client", "large write during a refill, as a ratio to before")
}

END {
  # A frame of 1,514 bytes carries 1,448 of a TCP stream.
  line = mbit * 1e6 / 8 * 1448 / 1514 / 2 ^ 20
  count = split(setups, all, " ")
  for (i = 1; i <= count; i++) {
    disks = all[i]
    table()
  }
}
