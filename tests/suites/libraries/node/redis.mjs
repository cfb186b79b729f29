import { BasicClientSideCache, createClient } from 'redis'
import { eventually, expect, url, use } from './_use.mjs'

await use('redis', async disturb => {
  const cache = new BasicClientSideCache()
  const reader = await createClient({ url, RESP: 3, clientSideCache: cache }).connect()
  const writer = await createClient({ url }).connect()

  async function change(price) {
    await eventually('the price is set', () => writer.set('price', price))
    await eventually(`the reader sees the price ${price}`, async () => (await reader.get('price')) === price)
    await eventually('the price is read from the cache', async () => {
      const hits = cache.stats().hitCount
      return (await reader.get('price')) === price && cache.stats().hitCount > hits
    })
  }

  await change('1')
  await change('2')
  await disturb()
  await change('3')
  await reader.set('price', '4')
  expect((await reader.get('price')) === '4', 'the reader got a stale price after its own write')
})
