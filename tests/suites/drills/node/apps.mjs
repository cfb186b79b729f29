// Runs one of the Node.js apps: node apps.mjs --app=NAME [--fix=NAME]. Every client has its default settings unless a fix is named.
import { createServer } from 'node:http';
import { parseArgs } from 'node:util';
import express from 'express';
import { detectSilence, followPrimary, handleErrors, probeWithWrites, reconnectOnError, startWatchdog } from './fixes.mjs';

const { app: name, fix } = parseArgs({ options: { app: { type: 'string' }, fix: { type: 'string' } } }).values;
const url = process.env.CACHE_URI;
const host = '127.0.0.1';
const app = express();
const server = createServer(app);
const log = error => console.error(error.message);
const ignore = () => {};
let next = 0;

const ioredisOptions = {
  'reconnect-on-error': { reconnectOnError },
  'socket-timeout': detectSilence(name === 'bullmq' ? 10 : 0),
}[fix] ?? {};

async function connectIoredis() {
  const { Redis } = await import('ioredis');
  const client = new Redis(url, ioredisOptions);
  return fix === 'handle-rejections' ? handleErrors(client) : client.on('error', log);
}

async function connectNodeRedis() {
  const { createClient } = await import('redis');
  const client = await createClient({ url }).on('error', log).connect();
  if (fix === 'follow-primary') followPrimary(client);
  if (fix === 'watchdog') startWatchdog(client, 0);
  return client;
}

const apps = {
  async ioredis() {
    const redis = await connectIoredis();
    const subscriber = await connectIoredis();
    redis.defineCommand('hit', { numberOfKeys: 1, lua: "return redis.call('INCR', KEYS[1])" });
    await subscriber.on('message', ignore).subscribe('news');
    app.get('/', async (_, response) => {
      const key = `item:${++next}`;
      await redis.set(key, 'ok', 'EX', 300);
      await redis.hit('hits');
      await redis.publish('news', key);
      response.send(await redis.get(key));
    });
  },

  async 'node-redis'() {
    const redis = await connectNodeRedis();
    const subscriber = await connectNodeRedis();
    await subscriber.subscribe('news', ignore);
    app.get('/', async (_, response) => {
      const key = `item:${++next}`;
      await redis.set(key, 'ok', { EX: 300 });
      await redis.publish('news', key);
      response.send(await redis.get(key));
    });
  },

  async bullmq() {
    const { Queue, Worker } = await import('bullmq');
    const connection = { url, ...ioredisOptions };
    const queue = new Queue('mail', { connection }).on('error', log);
    new Worker('mail', async () => {}, { connection }).on('error', log);
    app.get('/', async (_, response) => response.send((await queue.add('send', {})).id));
  },

  async 'connect-redis'() {
    const { default: session } = await import('express-session');
    const { RedisStore } = await import('connect-redis');
    const store = new RedisStore({ client: await connectNodeRedis() });
    app.use(session({ store, secret: 'sample', resave: false, saveUninitialized: false }));
    app.get('/', (request, response) => {
      request.session.user = 'ann';
      response.send('ok');
    });
  },

  async 'socket-io'() {
    const { Server } = await import('socket.io');
    const { createAdapter } = await import('@socket.io/redis-adapter');
    async function attach(http) {
      const publisher = await connectIoredis();
      if (fix === 'reconnect-on-error') probeWithWrites(publisher);
      return new Server(http, { adapter: createAdapter(publisher, await connectIoredis()) });
    }

    const io = await attach(server);
    app.get('/', (_, response) => {
      io.emit('news', 'hello');
      response.send('ok');
    });

    // The second server represents another instance of the app, which receives the broadcasts.
    await attach(createServer());
  },
};

await apps[name]();
server.listen(Number(process.env.PORT), host);
