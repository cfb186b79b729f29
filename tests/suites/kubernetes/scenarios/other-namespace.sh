# A client that resolves names in another namespace can use the addresses that the nodes announce, before and after a failover.

run() {
  CLIENT_NAMESPACE=default
  deploy
  start_writer
  restart_primary

  # Unlike RedisLib, redis-cli knows only one node, so it depends on the names in redirects and in Sentinel replies.
  local client=(as_client env "REDISCLI_AUTH=$(password)" timeout 10 redis-cli) host
  case $topology in
    cluster | raft) for pod in $(pods); do prints OK "${client[@]}" -c -h "$pod.$namespace.svc" set greeting hello; done ;;
    sentinel)
      host=$(redis "$topology-sentinel-1" sentinel masters | sed -n '/^ip$/{n;p}')
      prints OK "${client[@]}" -h "$host" set greeting hello
      ;;
  esac
  stop_writer
}
