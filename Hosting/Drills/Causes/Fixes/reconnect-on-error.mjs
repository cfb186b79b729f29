// Usage: new Redis(url, { reconnectOnError }). For BullMQ, add the option to `connection`.
export const reconnectOnError = error => error.message.includes("READONLY You can't write");

// A replica accepts PUBLISH, so also call probeWithWrites(client) for each client that only publishes. The key doesn't exist.
export const probeWithWrites = client =>
  setInterval(() => client.status === 'ready' && client.del('redis-resilience-probe').catch(() => {}), 2000).unref();
