# Turns the help of one command into a part of its manual page. In lists, two spaces or more separate a name from its description.
function roff(text) {
  gsub(/\\/, "\\e", text)
  gsub(/-/, "\\-", text)
  gsub(/"/, "\\(dq", text)
  gsub(/\]\[/, "]\\:[", text)
  sub(/^[.']/, "\\\\\\&&", text)
  return text
}
/^[^ ]/ { section = $1; next }
!NF || /--help/ { next }
{ sub(/^ +/, "") }
section == "Description:" { description = description $0 " " }
section == "Usage:" { print ".SS \"" roff($0) "\""; print roff(description) }
section == "Examples:" { print (sub(/^# /, "") ? ".PP\n" roff($0) ":" : ".br\n.B \"" roff($0) "\"") }
section == "Arguments:" || section == "Options:" {
  at = match($0, /  +/)
  name = at ? substr($0, 1, at - 1) : $0
  print ".TP"
  print ".B \"" roff(name) "\""
  if (at) print roff(substr($0, at + RLENGTH))
}
