// Starts Redis servers and proxies on loopback ports. Each one stops when its test ends.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setInterval } from 'node:timers/promises';
import { promisify } from 'node:util';

export const host = '127.0.0.1';
export const ignore = () => {};
export const restricted = { username: 'app', password: 'secret' };

const pollMilliseconds = 200;

// Long enough for a fix to detect silence, and for a Sentinel failover.
const timeoutSeconds = 45;

// Repeats a step for the specified time.
export async function repeat(seconds, step) {
  const end = performance.now() + seconds * 1000;
  for await (const _ of setInterval(pollMilliseconds)) {
    if (performance.now() >= end) return;
    await step();
  }
}

// Polls until a condition is true. It doesn't wait for an attempt, because a command on a silent connection may never complete.
export async function eventually(condition) {
  const end = performance.now() + timeoutSeconds * 1000;
  let isMet = false;
  for await (const _ of setInterval(pollMilliseconds)) {
    if (isMet) return;
    if (performance.now() >= end) throw new Error(`Timed out waiting for ${condition}`);
    Promise.resolve(condition()).then(result => { isMet ||= result; }, ignore);
  }
}

async function listen(server) {
  await once(server.listen(0, host), 'listening');
  return server.address().port;
}

export async function getFreePort() {
  const server = createServer();
  const port = await listen(server);
  await once(server.close(), 'close');
  return port;
}

export async function startRedis(t, lines = [], args = []) {
  const [port, cwd] = [await getFreePort(), mkdtempSync(join(tmpdir(), 'fixes-'))];
  const common = [`bind ${host}`, `port ${port}`, 'repl-diskless-sync-delay 0', 'user app on >secret ~* &* +@all -@dangerous'];
  writeFileSync(join(cwd, 'redis.conf'), [...common, ...lines].join('\n'));
  const child = spawn('redis-server', ['redis.conf', ...args], { cwd, stdio: 'ignore' });
  t.after(() => {
    child.kill('SIGKILL');
    rmSync(cwd, { recursive: true, maxRetries: 3 });
  });
  const send = async (...command) => (await promisify(execFile)('redis-cli', ['-p', port, ...command])).stdout.trim();
  await eventually(() => send('PING'));
  return { port, send, pause: () => child.kill('SIGSTOP'), resume: () => child.kill('SIGCONT') };
}

// Starts a proxy that sends new connections to its target, as a DNS name does.
export async function startAddress(t, target) {
  const sockets = [];
  const address = { target, connections: 0, silence: () => sockets.forEach(socket => socket.unpipe()) };
  const server = createServer(client => {
    const upstream = connect(address.target.port, host).on('error', () => client.destroy());
    client.on('error', () => upstream.destroy()).pipe(upstream).pipe(client);
    sockets.push(client, upstream);
    address.connections++;
  });
  address.port = await listen(server);
  t.after(() => {
    server.close();
    sockets.forEach(socket => socket.destroy());
  });
  return address;
}
