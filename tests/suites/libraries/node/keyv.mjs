import KeyvRedis from '@keyv/redis'
import Keyv from 'keyv'
import { eventually, url, use } from './_use.mjs'

await use('@keyv/redis', async disturb => {
  const keyv = new Keyv({ store: new KeyvRedis(url) })
  keyv.on('error', () => {})
  await keyv.set('greeting', { text: 'hello' }, 300_000)
  await disturb()
  await eventually('the value can be read', async () => (await keyv.get('greeting'))?.text === 'hello')
  await eventually('the value is deleted', async () => (await keyv.delete('greeting'), (await keyv.get('greeting')) === undefined))
})
