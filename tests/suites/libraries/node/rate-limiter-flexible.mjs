import Redis from 'ioredis'
import { RateLimiterRedis } from 'rate-limiter-flexible'
import { connection, eventually, use } from './_use.mjs'

await use('rate-limiter-flexible', async disturb => {
  const limiter = new RateLimiterRedis({ storeClient: new Redis(connection), points: 5, duration: 300 })
  for (let request = 0; request < 5; request++) await limiter.consume('visitor')
  await disturb()
  await eventually('the next request is rejected', () =>
    limiter.consume('visitor').then(() => false, refusal => refusal.remainingPoints === 0))
})
