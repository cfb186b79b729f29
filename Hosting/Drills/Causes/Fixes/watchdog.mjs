// Usage: startWatchdog(client, maxBlockSeconds), once for each client from createClient.
// maxBlockSeconds is the longest total time that the client's pending commands, such as BRPOP, can block:
// 0 if it never blocks, or Infinity if there is no limit. Such clients and subscribers rely on TCP keepalive.
export function startWatchdog(client, maxBlockSeconds) {
  let ping;
  return setInterval(() => {
    if (!client.isReady || client.isPubSubActive !== false || !Number.isFinite(maxBlockSeconds)) {
      ping = undefined;
    } else if (!ping || ping.done) {
      const sent = ping = { seconds: 0 };
      client.ping().catch(() => {}).then(() => { sent.done = true; }); // An error reply also shows that Redis is there.
    } else if ((ping.seconds += 3) >= maxBlockSeconds + 15) {
      client.destroy();
      client.connect().catch(console.error);
    }
  }, 3000).unref();
}
