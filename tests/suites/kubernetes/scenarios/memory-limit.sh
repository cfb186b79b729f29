# With a memory limit of twice maxmemory, a full topology rejects writes instead of being killed, and recovers when data is deleted.

# This is more than the three shards of a cluster can hold together.
fill_megabytes=600

run() {
  local result
  deploy Configuration:maxmemory=128mb "--Workloads:$topology:MemoryLimit=256Mi"
  start_writer
  result=$(fill $fill_megabytes)
  log "$result"
  note "${result%%,*}"
  [[ $result = *OOM* ]] || error 'The writes did not end with an OOM error.'
  delete_fill
  stop_writer
  prints 0 restarts
}
