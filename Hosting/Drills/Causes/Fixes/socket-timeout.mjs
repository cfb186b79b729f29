// Usage: new Redis(url, { ...detectSilence(maxBlockSeconds) }). For BullMQ, add the options to `connection`.
// maxBlockSeconds is the longest time that the client waits in a command such as BRPOP: 0 if it never blocks,
// 10 for BullMQ's defaults, or Infinity if there is no limit, in which case only TCP keepalive applies.
export const detectSilence = maxBlockSeconds => ({
  keepAlive: 10_000,
  socketTimeout: Number.isFinite(maxBlockSeconds) ? (maxBlockSeconds + 15) * 1000 : undefined,
});
