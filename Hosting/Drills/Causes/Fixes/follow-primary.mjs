// Usage: followPrimary(client), once for each client that writes or publishes. It requires Redis 6.2 or later.
// A client that has only reached replicas is assumed to be a reader. If yours never is one,
// pass { expectPrimary: true }, so that the app also recovers if it starts during a failover.
export function followPrimary(client, { expectPrimary = false } = {}) {
  if (client.isPubSubActive === undefined) return; // Cluster and Sentinel clients find the primary themselves.
  if (client.listenerCount('error') === 0) client.on('error', console.error);
  let checking = false;
  async function check() {
    if (checking || !client.isReady) return;
    checking = true;
    try {
      const hello = await client.sendCommand(['HELLO']); // Unlike ROLE and INFO, HELLO needs no permission.
      const role = Array.isArray(hello) ? hello[hello.indexOf('role') + 1] : hello.role;
      expectPrimary ||= role === 'master';
      if (expectPrimary && role === 'replica') await client.sendCommand(['QUIT']); // The client then reconnects.
    } catch {
      // An error says nothing about the role, so keep the connection.
    }
    checking = false;
  }
  client.once('ready', check);
  check();
  return setInterval(check, 2000).unref();
}
