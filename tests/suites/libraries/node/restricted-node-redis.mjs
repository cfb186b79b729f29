import { readFileSync } from 'node:fs'
import { createClient } from 'redis'
import { authority, checkRights, password, username } from './_restricted.mjs'
import { host, port, use } from './_use.mjs'

await use('redis', async disturb => {
  const redis = await createClient({ username, password, socket: { host, port, tls: true, ca: readFileSync(authority) } }).connect()
  await checkRights((...words) => redis.sendCommand(words), disturb)
})
