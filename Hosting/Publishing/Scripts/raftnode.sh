# The RaftNode image doesn't include redis-cli, so send commands through bash's /dev/tcp instead.
reply_timeout=2
query() {
  target=$1
  shift
  [ "$1" != -x ] || { shift && set -- "$@" "\"$(quoted "$(cat)")\""; }
  { [ -z "$password" ] || printf 'AUTH "%s"\r\n' "$(quoted "$REDISCLI_AUTH")"; printf '%s\r\nQUIT\r\n' "$*"; } |
    send_raw "$target" 2>/dev/null | format_reply
}
send_raw() { timeout $reply_timeout bash -c 'exec 3<>"/dev/tcp/$0/$1" && cat >&3 && cat <&3' "$1" "$port"; }

# Formats a RESP reply like redis-cli, with one value per line. Removes lengths, type prefixes and the replies to AUTH and QUIT.
format_reply() { tr -d '\r' | sed "${password:+1d;}"'$d; /^[*$]/d; s/^[-+:]//'; }
