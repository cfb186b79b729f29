import { RedisStore } from 'connect-redis'
import express from 'express'
import session from 'express-session'
import { createClient } from 'redis'
import { eventually, url, use } from './_use.mjs'

await use('connect-redis', async disturb => {
  const client = await createClient({ url }).on('error', () => {}).connect()
  const application = express()
  application.use(session({ store: new RedisStore({ client }), secret: 'for-tests', resave: false, saveUninitialized: false }))
  application.get('/', (request, response) => response.send(`${(request.session.visits = (request.session.visits ?? 0) + 1)}`))
  const server = await new Promise(resolve => { const one = application.listen(0, '127.0.0.1', () => resolve(one)) })
  const address = `http://127.0.0.1:${server.address().port}/`

  const first = await fetch(address)
  const cookie = first.headers.get('set-cookie').split(';')[0]

  // express-session sends the headers immediately but ends the response only after saving the session, so read the whole body.
  await first.text()
  await disturb()
  await eventually('the session is resumed', async () => Number(await (await fetch(address, { headers: { cookie } })).text()) > 1)
})
