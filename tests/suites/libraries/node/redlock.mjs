import Redis from 'ioredis'
import Redlock from 'redlock'
import { connection, eventually, expect, use } from './_use.mjs'

await use('redlock', async disturb => {
  const redis = new Redis(connection)
  const redlock = new Redlock([redis], { retryCount: 0 })
  redlock.on('clientError', () => {})

  let lock = await redlock.lock('report', 30_000)
  const isFree = () => redlock.lock('report', 1000).then(other => other.unlock().then(() => true), () => false)
  expect(!(await isFree()), 'a second client acquired a lock that is already held')
  await disturb()
  await eventually('the lock is extended', async () => (lock = await lock.extend(30_000)))
  expect(!(await isFree()), 'a second client acquired a lock that is already held')
  await lock.unlock()
  await eventually('the lock is free', isFree)
})
