// Increments three counters in turn until it's stopped, using the variables that WithReference sets for a Sentinel or Cluster topology.
// The client waits and retries during a failover. The process exits if a write fails nevertheless.
import Redis from "ioredis";

const { CACHE_MODE: mode, CACHE_ENDPOINTS: endpoints, CACHE_PASSWORD: password, CACHE_SERVICENAME: name } = process.env;
const nodes = endpoints.split(",").map((text) => text.split(":")).map(([host, port]) => ({ host, port: Number(port) }));
const tls = process.env.CACHE_TLSAUTHORITY ? { ca: Buffer.from(process.env.CACHE_TLSAUTHORITY, "base64") } : undefined;
const client = mode === "cluster"
  ? new Redis.Cluster(nodes, { redisOptions: { password, tls }, maxRedirections: 200 })
  : new Redis({
    sentinels: nodes, name, password, sentinelPassword: password, maxRetriesPerRequest: null,
    tls, sentinelTLS: tls, enableTLSForSentinelMode: tls !== undefined,
  });
client.on("error", (error) => console.error(error.message));

for (;;) {
  for (const key of ["a", "b", "c"]) {
    await client.incr(key);
  }
}
