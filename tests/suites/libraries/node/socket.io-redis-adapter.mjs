import { createAdapter } from '@socket.io/redis-adapter'
import Redis from 'ioredis'
import { connection, use } from './_use.mjs'
import { talk } from './_socket.io.mjs'

await use('@socket.io/redis-adapter', disturb => talk(async () => createAdapter(new Redis(connection), new Redis(connection)), disturb))
