// Checks with real servers that the printed Node.js fixes work, and that they don't disturb a healthy app. All fixes are applied together.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Cluster, Redis } from 'ioredis';
import { createClient, createCluster, createSentinel } from 'redis';
import { detectSilence, followPrimary, handleErrors, probeWithWrites, reconnectOnError, startWatchdog } from './fixes.mjs';
import { eventually, getFreePort, host, ignore, repeat, restricted, startAddress, startRedis } from './servers.mjs';

// Longer than any fix waits for a reply.
const longSeconds = 24;
const stallSeconds = 7;
const name = 'primary';

// The fixes log the errors that these tests cause.
console.error = ignore;

const ioredisOptions = (maxBlockSeconds = 0) => ({ reconnectOnError, ...detectSilence(maxBlockSeconds) });

function useIoredis(t, client) {
  t.after(() => client.disconnect());
  return handleErrors(client);
}

async function useNodeRedis(t, client, { maxBlockSeconds = 0, expectPrimary } = {}) {
  t.after(() => client.destroy());
  await handleErrors(client).connect();
  followPrimary(client, { expectPrimary });
  startWatchdog(client, maxBlockSeconds);
  return client;
}

const nodeRedis = RESP => ({
  connect: (t, { port }, options) => useNodeRedis(t, createClient({ socket: { host, port }, RESP, database: 1, ...restricted }), options),
  sentinel: (t, { port }) => useNodeRedis(t, createSentinel({ name, sentinelRootNodes: [{ host, port }], RESP })),
  cluster: (t, { port }) => useNodeRedis(t, createCluster({ rootNodes: [{ socket: { host, port } }], RESP })),
  subscribe: (client, listener) => client.subscribe('news', listener),
  pop: (client, seconds) => client.brPop('jobs', seconds),
});

const libraries = {
  ioredis: {
    connect: (t, { port }, options) =>
      useIoredis(t, new Redis({ host, port, db: 1, enableReadyCheck: false, ...restricted, ...ioredisOptions(options?.maxBlockSeconds) })),
    sentinel: (t, { port }) => useIoredis(t, new Redis({ name, sentinels: [{ host, port }], ...ioredisOptions() })),
    cluster: (t, { port }) => useIoredis(t, new Cluster([{ host, port }], { redisOptions: ioredisOptions() })),
    subscribe: (client, listener) => client.on('message', listener).subscribe('news'),
    pop: (client, seconds) => client.brpop('jobs', seconds),
    prepareToPublish: probeWithWrites,
  },
  'node-redis with RESP2': nodeRedis(2),
  'node-redis with RESP3': nodeRedis(3),
};

async function start(t, lines) {
  const server = await startRedis(t, lines);
  return [server, await startAddress(t, server)];
}

async function startReplica(t, primary) {
  const [replica, address] = await start(t, [`replicaof ${host} ${primary.port}`]);
  await eventually(async () => (await replica.send('ROLE')).includes('connected'));
  return [replica, address];
}

async function assertUndisturbed(client, server) {
  await client.incr('hits');
  const ids = (await server.send('CLIENT', 'LIST')).match(/(?<=^id=)\d+(?=.* cmd=(incr|ping|hello))/gm);
  await repeat(longSeconds, () => client.incr('hits'));
  assert.deepEqual((await server.send('CLIENT', 'LIST', 'ID', ...ids)).match(/(?<=^id=)\d+/gm), ids);
}

for (const [title, library] of Object.entries(libraries)) {
  describe(title, { concurrency: true, timeout: 120_000 }, () => {
    for (const seconds of [1, 3, 6]) {
      it(`resumes writes, jobs and messages if the address moves ${seconds} s late`, async t => {
        const [[old, address], next] = [await start(t), await startRedis(t)];
        const [client, subscriber] = [await library.connect(t, address), await library.connect(t, address)];
        const worker = await library.connect(t, address, { maxBlockSeconds: Infinity });
        let messages = 0;
        await library.subscribe(subscriber, () => messages++);
        await client.incr('hits');
        const job = (async () => {
          await library.pop(worker, 0).catch(ignore);
          await eventually(() => library.pop(worker, 0));
        })();

        await old.send('REPLICAOF', host, next.port);
        await repeat(seconds, () => { client.incr('hits').catch(ignore); });
        address.target = next;

        await next.send('-n', 1, 'LPUSH', 'jobs', 'one');
        await Promise.all([job, eventually(() => client.incr('hits'))]);
        await eventually(() => client.publish('news', 'hello').then(() => messages));
        await assertUndisturbed(client, next);
      });
    }

    it('moves a client that only publishes', async t => {
      const [[old, address], next] = [await start(t), await startRedis(t)];
      const [client, subscriber] = [await library.connect(t, address), await library.connect(t, next)];
      library.prepareToPublish?.(client);
      await library.subscribe(subscriber, ignore);
      await repeat(1, () => client.publish('news', 'hello'));
      await old.send('REPLICAOF', host, next.port);
      address.target = next;
      await eventually(() => client.publish('news', 'hello'));
    });

    it('recovers if it starts before the address moves', async t => {
      const next = await startRedis(t);
      const [, address] = await startReplica(t, next);
      const client = await library.connect(t, address, { expectPrimary: true });
      await assert.rejects(client.incr('hits'));
      address.target = next;
      await eventually(() => client.incr('hits'));
    });

    it('replaces a silent connection, and keeps its database', async t => {
      const [, address] = await start(t);
      const client = await library.connect(t, address);
      await client.set('item', 'ok');
      address.silence();
      await eventually(() => client.get('item'));
      assert.equal(address.connections, 2);
    });

    it('keeps its connection during a stall', async t => {
      const [server, address] = await start(t);
      const client = await library.connect(t, address);
      const writes = [await client.incr('hits')];
      server.pause();
      await repeat(stallSeconds, () => writes.push(client.incr('hits')));
      server.resume();
      assert.equal((await Promise.all(writes)).at(-1), writes.length);
      assert.equal(address.connections, 1);
    });

    it("doesn't disturb a writer, blocked workers or an idle subscriber, even if PING is denied", async t => {
      const [server, address] = await start(t);
      await server.send('ACL', 'SETUSER', 'app', '-ping');
      const [client, subscriber, bounded, unbounded] =
        await Promise.all([0, 0, 60, Infinity].map(maxBlockSeconds => library.connect(t, address, { maxBlockSeconds })));
      await library.subscribe(subscriber, ignore);
      const jobs = Promise.all([library.pop(bounded, 60), library.pop(unbounded, 0)]);
      await repeat(longSeconds, () => client.incr('hits'));
      await server.send('-n', 1, 'LPUSH', 'jobs', 'one', 'two');
      assert.ok((await jobs).every(Boolean));
      assert.equal(await client.publish('news', 'hello'), 1);
      assert.equal(address.connections, 4);
    });

    it('keeps its connection to a reader endpoint', async t => {
      const [, address] = await startReplica(t, await startRedis(t));
      const client = await library.connect(t, address);
      await repeat(longSeconds, () => client.get('item'));
      assert.equal(address.connections, 1);
    });

    it("survives a failed publish that isn't awaited, and reports one that is", async t => {
      const server = await startRedis(t);
      await server.send('ACL', 'SETUSER', 'app', '-publish');
      const client = await library.connect(t, server);
      client.publish('news', 'hello');
      await assert.rejects(client.publish('news', 'hello'), /NOPERM/);
      await client.incr('hits');
    });

    it('works with Sentinel, before and after a failover', async t => {
      const primary = await startRedis(t);
      const [replica] = await startReplica(t, primary);
      const sentinel = await startRedis(t, [`sentinel monitor ${name} ${host} ${primary.port} 1`], ['--sentinel']);
      const client = await library.sentinel(t, sentinel);
      await assertUndisturbed(client, primary);
      assert.equal(await sentinel.send('SENTINEL', 'FAILOVER', name), 'OK');
      await eventually(async () => (await primary.send('ROLE')).startsWith('slave'));
      await eventually(() => client.incr('after').then(() => replica.send('GET', 'after')));
    });

    it('works with Cluster', async t => {
      const node = await startRedis(t, ['cluster-enabled yes', `cluster-port ${await getFreePort()}`, `cluster-announce-ip ${host}`]);
      await node.send('CLUSTER', 'ADDSLOTSRANGE', 0, 16383);
      await eventually(async () => (await node.send('CLUSTER', 'INFO')).includes('cluster_state:ok'));
      const client = await library.cluster(t, node);
      await assertUndisturbed(client, node);
      assert.equal(await client.publish('news', 'hello'), 0);
    });
  });
}
