# RaftNode's image has no redis-cli, but bash, which can talk to a server as well. An answer may take $patience seconds.
patience=2
ask() {
  asked=$1
  shift
  { [ -z "$password" ] || printf 'AUTH "%s"\r\n' "$password"; printf '%s\r\nQUIT\r\n' "$*"; } | talk "$asked" 2>/dev/null | tr -d '\r'
}
talk() { timeout $patience bash -c 'exec 3<>"/dev/tcp/$0/$1" && cat >&3 && cat <&3' "$1" "$port"; }
# It takes one password. Members need none for each other unless one has lost its data.
keep_password() { :; }
