import express from 'express'
import { rateLimit } from 'express-rate-limit'
import { RedisStore } from 'rate-limit-redis'
import { createClient } from 'redis'
import { eventually, expect, url, use } from './_use.mjs'

await use('rate-limit-redis', async disturb => {
  const client = await createClient({ url }).on('error', () => {}).connect()
  const application = express()
  application.use(rateLimit({ windowMs: 300_000, limit: 5, store: new RedisStore({ sendCommand: (...words) => client.sendCommand(words) }) }))
  application.get('/', (_, response) => response.send('hello'))
  const server = await new Promise(resolve => { const one = application.listen(0, '127.0.0.1', () => resolve(one)) })
  const ask = async () => (await fetch(`http://127.0.0.1:${server.address().port}/`)).status

  for (let request = 0; request < 5; request++) expect((await ask()) === 200, 'a request within the limit was rejected')
  await disturb()
  await eventually('the next request is rejected', async () => (await ask()) === 429)
})
