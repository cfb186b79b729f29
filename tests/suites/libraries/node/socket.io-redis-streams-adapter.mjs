import { createAdapter } from '@socket.io/redis-streams-adapter'
import Redis from 'ioredis'
import { connection, use } from './_use.mjs'
import { talk } from './_socket.io.mjs'

await use('@socket.io/redis-streams-adapter', disturb => talk(async () => createAdapter(new Redis(connection)), disturb))
