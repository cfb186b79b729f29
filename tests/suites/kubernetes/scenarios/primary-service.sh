# The Service NAME-primary follows the primary through a failover, so a client that knows only one address can keep writing.

topologies=(master-replica sentinel raft)

write_to_service() { as_client env "REDISCLI_AUTH=$(password)" timeout 5 redis-cli -h "$topology-primary" set greeting hello; }

run() {
  deploy
  start_writer
  await 'the Service to lead to the primary' prints OK write_to_service
  restart_primary
  await 'the Service to lead to the new primary' prints OK write_to_service

  # Applying the same files again must not reset the Service.
  apply
  for _ in 1 2 3 4 5; do prints OK write_to_service; done
  stop_writer
}
