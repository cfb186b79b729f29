# The RaftNode image doesn't include redis-cli, so send commands through bash's /dev/tcp instead.
answer_seconds=2
ask() {
  asked=$1
  shift
  [ "$1" != -x ] || { shift && set -- "$@" "\"$(quoted "$(cat)")\""; }
  { [ -z "$password" ] || printf 'AUTH "%s"\r\n' "$(quoted "$REDISCLI_AUTH")"; printf '%s\r\nQUIT\r\n' "$*"; } |
    talk "$asked" 2>/dev/null | values
}
talk() { timeout $answer_seconds bash -c 'exec 3<>"/dev/tcp/$0/$1" && cat >&3 && cat <&3' "$1" "$port"; }

# Formats a RESP reply like redis-cli, with one value per line. Removes lengths, type prefixes and the replies to AUTH and QUIT.
values() { tr -d '\r' | sed "${password:+1d;}"'$d; /^[*$]/d; s/^[-+:]//'; }
