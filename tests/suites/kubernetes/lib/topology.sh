# Inspects a deployed topology by querying its servers directly.

# pods [STATEFULSET]: prints the names of the pods in a StatefulSet. The default is the topology's data nodes.
pods() { pod_table "$@" | cut -d ' ' -f 1; }

# pod_table [STATEFULSET]: prints a line of the form "POD ADDRESS MACHINE" for each pod.
pod_table() {
  k get pods --selector "app.kubernetes.io/name=${1:-$topology}" \
    --output 'jsonpath={range .items[*]}{.metadata.name} {.status.podIP} {.spec.nodeName}{"\n"}{end}'
}

machine_of() { k get pod "$1" --output 'jsonpath={.spec.nodeName}'; }

# cli ARGUMENT...: runs redis-cli in the cluster's network, with the topology's password and CA certificate.
cli() {
  local tls=()
  [ ! -e "$work/certificate.pem" ] || tls=(--tls --cacert "$work/certificate.pem")
  REDISCLI_AUTH=${REDISCLI_AUTH:-$(password)} timeout 10 in-cluster redis-cli "${tls[@]}" "$@" | tr -d '\r'
}

# redis POD COMMAND...: sends a command to a server or a sentinel.
redis() {
  local port=6379
  [[ $1 != "$topology"-sentinel-* ]] || port=26379
  cli -h "$(k get pod "$1" --output 'jsonpath={.status.podIP}')" -p $port "${@:2}"
}

# Prints the value of an INFO field from standard input.
field() { sed -n "s/^$1://p"; }

# Prints the pods that accept writes: the master, the Raft leader, or the masters of a cluster.
primaries() {
  local pod address
  pod_table | while read -r pod address _; do
    if [ "$topology" = raft ]; then
      [ "$(cli -h "$address" raft.info | field raft_role)" != leader ] || echo "$pod"
    else
      [ "$(cli -h "$address" info replication | field role)" != master ] || echo "$pod"
    fi
  done
}
first_primary() { primaries | sed -n 1p; }

# Prints the shape that the servers report, which can differ from the number of pods while a resize is in progress.
shape() {
  local primary info sentinel
  primary=$(first_primary)
  case $topology in
    master-replica) echo "replicas=$(redis "$primary" info replication | grep -c state=online)" ;;
    sentinel)
      # All sentinels must agree, or else they count different quorums.
      for sentinel in $(pods "$topology-sentinel"); do
        redis "$sentinel" info sentinel |
          sed -n 's/^master0:.*status=ok.*slaves=\([0-9]*\),sentinels=\([0-9]*\).*/replicas=\1 sentinels=\2/p'
      done | sort -u
      ;;
    cluster)
      info=$(redis "$primary" cluster info)
      echo "state=$(field cluster_state <<<"$info") shards=$(field cluster_size <<<"$info") nodes=$(field cluster_known_nodes <<<"$info")"
      ;;
    raft) echo "voters=$(redis "$primary" raft.info | field raft_num_voting_nodes)" ;;
  esac
}

# await_shape default|large: waits until the servers report the size that the AppHost publishes by default, or with large_counts.
await_shape() {
  local -A shapes=(
    [master-replica default]='replicas=2' [master-replica large]='replicas=4'
    [sentinel default]='replicas=2 sentinels=3' [sentinel large]='replicas=3 sentinels=5'
    [cluster default]='state=ok shards=3 nodes=6' [cluster large]='state=ok shards=4 nodes=8'
    [raft default]='voters=3' [raft large]='voters=5'
  )
  await "the shape '${shapes[$topology $1]}'" prints "${shapes[$topology $1]}" shape
}

# Waits until the first node reports that a resize is complete. A new shard shows up in the shape as soon as it has one slot.
await_resized() { await 'the resize to complete' k exec "$topology-1" --container redis -- sh "/topology/$topology.sh" resized; }

large_counts() {
  case $topology in
    master-replica) echo Replicas=4 ;;
    sentinel) echo Replicas=3 Sentinels=5 ;;
    cluster) echo Masters=4 ;;
    raft) echo Nodes=5 ;;
  esac
}

# Deletes the pod of a primary, which fails over gracefully, and waits for its replacement.
restart_primary() { k delete pod "$(first_primary)" && await_ready; }

# Prints the total number of container restarts in the namespace.
restarts() { k get pods --output json | jq '[.items[].status.containerStatuses[].restartCount] | add'; }

# Prints each group of pods that must not share one machine, as a line of machine names: a shard's copies, the sentinels or the Raft nodes.
placement() {
  local address machine
  if [ "$topology" = cluster ]; then
    pod_table | while read -r _ address machine; do
      cli -h "$address" cluster nodes | awk -v machine="$machine" '/myself/ { print ($4 == "-" ? $1 : $4), machine }'
    done | awk '{ shards[$1] = shards[$1] " " $2 } END { for (shard in shards) print substr(shards[shard], 2) }'
  else
    pod_table | cut -d ' ' -f 3 | xargs
    [ "$topology" != sentinel ] || pod_table "$topology-sentinel" | cut -d ' ' -f 3 | xargs
  fi
}

# Succeeds if no machine holds more than half of any group. Otherwise, prints the group.
is_spread() {
  placement | awk '{ delete count; for (i = 1; i <= NF; i++) if (++count[$i] > NF / 2) { print "Not spread: " $0; failed = 1; break } }
    END { exit failed || NR == 0 }'
}

# api PATH [CURL_OPTION...]: sends a request to the sample API.
api() {
  in-cluster curl --silent --show-error --fail-with-body --max-time 20 "${@:2}" \
    --header "X-Api-Key: $(sed -n 's/^API_SECRET=//p' "$files"/*.env)" \
    "http://$(k get service api --output 'jsonpath={.spec.clusterIP}:{.spec.ports[0].port}')$1"
}
api_health() { api /health | jq --raw-output .status; }
await_healthy() { await 'the API to report that the topology is healthy' prints Healthy api_health; }
