# Resizes the servers that sentinels monitor.

# Prints the name of a server if a majority of the sentinels consider it the master. A master that was replaced may not know it yet.
confirm_primary() {
  for host in $sentinels; do name_of "$(query_sentinel "$host" sentinel get-master-addr-by-name "$service" | head -n 1)"; done |
    awk -v name="$1" -v all="$sentinel_count" '$0 == name { votes++ } END { if (votes * 2 > all) print name }'
}

hand_over() { can_promote && { timeout 15 sh "$0" leave >&2 || because 'waiting for a replica to take over'; }; }
