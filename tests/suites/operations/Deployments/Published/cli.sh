#!/bin/sh
# Stands in for redis-cli in a container. Reports each command that changes something to the suite, after it has run and before the caller
# sees its reply. The scripts poll several times per second, so a read-only command starts no additional process.
cli=/server/bin/redis-cli
host=127.0.0.1 first='' second='' words='' option=''
for word; do
  case $first:$option:$word in
    :-h:*) host=$word option='' ;;
    :-?*:*) option='' ;;
    ::-[hpant] | ::--user | ::--pass | ::--cacert) option=$word ;;
    ::--cluster | ::--version | ::[!-]*) first=$word words=$word ;;
    ::*) ;;
    *) second=${second:-$word} words="$words $word" ;;
  esac
done
# Commands that arrive on standard input aren't steps.
[ -n "$first" ] || exec $cli "$@"
case $READ_ONLY_COMMANDS in *",$first,"* | *",$first $second,"*) exec $cli "$@" ;; esac

reply=$($cli "$@")
status=$?
if [ "$(unset REDISCLI_AUTH && $cli -h 10.99.0.1 -p "$STEP_PORT" "$NODE" "$host" "$words" </dev/null)" = drop ]; then
  echo 'Error: Server closed the connection' >&2
  exit 1
fi
[ -z "$reply" ] || printf '%s\n' "$reply"
exit $status
