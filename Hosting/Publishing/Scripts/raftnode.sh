# RaftNode's image has no redis-cli, but bash, which can talk to a server as well.
answer_seconds=2
ask() {
  asked=$1
  shift
  [ "$1" != -x ] || { shift && set -- "$@" "\"$(quoted "$(cat)")\""; }
  { [ -z "$password" ] || printf 'AUTH "%s"\r\n' "$(quoted "$REDISCLI_AUTH")"; printf '%s\r\nQUIT\r\n' "$*"; } |
    talk "$asked" 2>/dev/null | values
}
talk() { timeout $answer_seconds bash -c 'exec 3<>"/dev/tcp/$0/$1" && cat >&3 && cat <&3' "$1" "$port"; }

# A reply as redis-cli prints it, one value a line: without lengths and marks of types, and without the replies to AUTH and QUIT.
values() { tr -d '\r' | sed "${password:+1d;}"'$d; /^[*$]/d; s/^[-+:]//'; }
