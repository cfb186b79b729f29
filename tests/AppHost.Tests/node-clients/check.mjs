// Usage: node check.mjs '{"password":"...","master-replica":["host:port"],"sentinel":["host:port"],"cluster":["host:port"],"raft":["host:port"]}'
// The first master-replica address is the master. The sentinel addresses are Sentinels, and the raft addresses are all nodes of the group.
// Writes and reads 100 keys with each client in each mode, prints one line per check, and exits with code 1 if any check fails. The Raft
// group is tested in every mode that the clients support. In modes with discovery, leadership is transferred before the keys are read back.
import Redis from "ioredis";
import { createClient, createCluster, createSentinel } from "redis";

const topologies = JSON.parse(process.argv[2]);
const password = topologies.password;
const addresses = (name) => topologies[name].map((text) => {
  const colon = text.lastIndexOf(":");
  return { host: text.slice(0, colon), port: Number(text.slice(colon + 1)) };
});

/** Returns the address of the Raft leader, for clients that can't discover it. */
async function leader() {
  for (const address of addresses("raft")) {
    const client = new Redis({ ...address, password });
    const [role] = await client.role();
    if (role === "master") {
      return { address, client };
    }
    client.disconnect();
  }
  throw new Error("no Raft leader was found");
}

async function handOver() {
  const { client } = await leader();
  await client.call("RAFT.TRANSFER_LEADER");
  client.disconnect();
}

const ioredis = {
  "master-replica": () => new Redis({ ...addresses("master-replica")[0], password }),
  sentinel: () => new Redis({ sentinels: addresses("sentinel"), name: "mymaster", password, sentinelPassword: password }),
  cluster: () => new Redis.Cluster(addresses("cluster"), { redisOptions: { password } }),
  "raft as one server": async () => new Redis({ ...(await leader()).address, password }),
  "raft by sentinels": () => new Redis({ sentinels: addresses("raft"), name: "group", password, sentinelPassword: password }),
  "raft as a cluster": () => new Redis.Cluster(addresses("raft"), { redisOptions: { password } }),
};

const nodeRedis = {
  "master-replica": () => createClient({ socket: addresses("master-replica")[0], password }),
  sentinel: () => createSentinel({
    name: "mymaster", sentinelRootNodes: addresses("sentinel"),
    nodeClientOptions: { password }, sentinelClientOptions: { password },
  }),
  cluster: () => createCluster({
    rootNodes: addresses("cluster").map((socket) => ({ socket })), defaults: { password },
  }),
  "raft as one server": async () => createClient({ socket: (await leader()).address, password }),
  "raft by sentinels": () => createSentinel({
    name: "group", sentinelRootNodes: addresses("raft"),
    nodeClientOptions: { password }, sentinelClientOptions: { password },
  }),
  "raft as a cluster": () => createCluster({
    rootNodes: addresses("raft").map((socket) => ({ socket })), defaults: { password },
  }),
};

/** Returns whether clients in this mode discover a new leader automatically. */
const follows = (mode) => mode === "raft by sentinels" || mode === "raft as a cluster";

/** Retries a call until it succeeds, as Sentinel clients must do during a failover. A failover takes less than a second. */
async function again(ask) {
  for (const start = Date.now(); ;) {
    try {
      return await ask();
    } catch (error) {
      if (Date.now() - start > 10_000) {
        throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
}

async function writeAndReadBack(client, prefix, between) {
  for (let i = 0; i < 100; i++) {
    await client.set(`${prefix}:${i}`, String(i));
  }
  await between?.();
  for (let i = 0; i < 100; i++) {
    const value = await client.get(`${prefix}:${i}`);
    if (value !== String(i)) {
      throw new Error(`expected ${prefix}:${i} to be ${i}, but got ${value}`);
    }
  }
}

let failures = 0;
async function check(library, mode, open, close) {
  let client;
  try {
    client = await open();
    client.on?.("error", () => {}); // Ignore error events. Only a failed call fails the check.
    await writeAndReadBack(client, `${library}:${mode}`, follows(mode) ? async () => {
      await handOver();
      await again(() => client.set(`${library}:${mode}:0`, "0"));
    } : undefined);
    console.log(`${library} ${mode} ok`);
  } catch (error) {
    failures++;
    console.log(`${library} ${mode} failed: ${error.message}`);
  } finally {
    try { await close(client); } catch { /* the client may not have connected */ }
  }
}

for (const mode of Object.keys(ioredis)) {
  await check("ioredis", mode, ioredis[mode], (client) => client?.quit());
  await check("node-redis", mode, async () => (await nodeRedis[mode]()).connect(), (client) => client?.close());
}
process.exit(failures === 0 ? 0 : 1);
