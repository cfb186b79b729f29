import { readFileSync } from 'node:fs'
import Redis from 'ioredis'
import { authority, checkRights, password, username } from './_restricted.mjs'
import { connection, use } from './_use.mjs'

await use('ioredis', async disturb => {
  const redis = new Redis({ ...connection, username, password, tls: { ca: readFileSync(authority) } })
  await checkRights((...words) => redis.call(...words), disturb)
})
