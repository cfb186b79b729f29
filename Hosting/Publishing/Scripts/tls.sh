# A node with TLS. Its PEM files come in variables, as they are or in Base64.
tls=/tmp/tls
pem() {
  case $(printenv "$1") in
    *-----BEGIN*) printenv "$1" ;;
    *) printenv "$1" | base64 -di 2>/dev/null && echo ;;
  esac | tr -cd '\n -~'
}
write_files() {
  for variable in TLS_CERTIFICATE TLS_KEY TLS_AUTHORITY; do
    pem $variable | grep -q '^-----END' || {
      say "does not start: $variable holds no PEM file. Give it the output of 'base64 -w0 FILE'." \
        "Convert a PFX or DER file to PEM with openssl first."
      exit 1
    }
  done
  if pem TLS_KEY | grep -qE 'BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED' && ! settings | grep -q '^tls-key-file-pass'; then
    say "does not start: TLS_KEY is encrypted. Remove its password with 'openssl pkey -in FILE'."
    exit 1
  fi
  (umask 077 && mkdir -p $tls && cd $tls &&
    pem TLS_AUTHORITY >authority.pem && { pem TLS_CERTIFICATE && pem TLS_KEY; } >server.pem && cp server.pem peer.pem)
}

# The image of Redis has the first program, and that of RaftNode the second.
cli() { timeout 2 redis-cli --tls --cacert $tls/authority.pem "$@"; }
talk() { timeout "$answer_seconds" openssl s_client -quiet -verify_return_error -CAfile $tls/authority.pem -connect "$1:$port"; }
