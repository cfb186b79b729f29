# Supports password rotation during a rolling update. The data volume holds only the hash of the password. An updated node accepts that
# previous password until its next restart, and the other nodes use it to read the new password from the updated node and accept it too.
hash_file=/data/password.sha256
plaintext_file=/data/password # Written by version 0.3 and earlier.
previous_hash=''

sha256() { printf %s "$1" | sha256sum | cut -c 1-64; }

rotate_password() {
  previous_password=$(cat "$plaintext_file" 2>/dev/null)
  previous_hash=$(cat "$hash_file" 2>/dev/null)
  [ -z "$previous_password" ] || previous_hash=$(sha256 "$previous_password")
  if [ -z "$password" ] || [ "$previous_hash" = "$(sha256 "$REDIS_PASSWORD")" ]; then previous_hash=''; fi
  [ -z "$password" ] || save_hash "${previous_hash:-$(sha256 "$REDIS_PASSWORD")}"
  rm -f "$plaintext_file"
}
save_hash() { [ "$(cat "$hash_file" 2>/dev/null)" = "$1" ] || (umask 077 && echo "$1" | save_file "$hash_file"); }

# The default user also accepts the previous password, and has any rules that the topology adds.
default_user_rules=
default_user_settings() {
  [ -n "$previous_hash$default_user_rules" ] && ! settings | grep -q '^user default ' || return 0
  if [ -n "$password" ]; then set -- "\">$password\""; else set -- nopass; fi
  user_setting "default on ~* &* +@all $1${previous_hash:+ \"#$previous_hash\"}${default_user_rules:+ $default_user_rules}"
}

exchange_passwords() {
  [ -n "$password" ] || return 0
  # Keep the previous hash until the other nodes have read the new password, in case this node restarts before then.
  [ -z "$previous_hash" ] || is_rejected_by_peer || save_hash "$(sha256 "$REDIS_PASSWORD")"
  was_password_rejected || return 0
  for peer in $servers; do query_server "$peer" config get requirepass | accept_password requirepass; done
  for peer in $sentinels; do query_sentinel "$peer" sentinel config get sentinel-pass | accept_password sentinel-pass; done
}

# Tries the new password on every node. A node that rejects it then looks for the new password.
is_rejected_by_peer() {
  {
    for peer in $servers; do query_server "$peer" ping; done
    for peer in $sentinels; do query_sentinel "$peer" ping; done
  } | awk '/NOAUTH|WRONGPASS/ { found = 1 } END { exit !found }'
}

# Succeeds if this server has recently rejected a client, which may be an updated node.
rejection_seconds=30
was_password_rejected() {
  query_self acl log 1 | awk -v limit=$rejection_seconds 'key == "age-seconds" && $0 + 0 < limit { found = 1 } { key = $0 }
    END { exit !found }'
}

# accept_password SETTING: reads another node's reply to CONFIG GET, and adds its password to this server's default user.
accept_password() {
  if read -r setting && [ "$setting" = "$1" ] && IFS= read -r value && [ -n "$value" ] && [ "$value" != "$REDIS_PASSWORD" ]; then
    printf '>%s' "$value" | query_self -x acl setuser default >/dev/null
  fi
}
