// Shared code for testing a client over TLS as a restricted ACL user. The Libraries project defines the user's permissions.
import { eventually, expect } from './_use.mjs'

export const username = 'app'
export const password = 'app-secret'
export const authority = process.env.REDIS_AUTHORITY

/** Checks the user's permissions before and after a failover. `send` takes a command and its arguments, and throws on an error reply. */
export async function checkRights(send, disturb) {
  const refusal = (...words) => send(...words).then(() => '', error => error.message)
  const check = async key => {
    await eventually('the user can write an allowed key', async () => await send('SET', key, 'kept') === 'OK')
    expect(await send('GET', 'app:before') === 'kept', 'a write was lost')
    expect((await refusal('SET', 'other', '1')).includes('NOPERM'), 'the user wrote a key without permission')
    expect((await refusal('FLUSHALL')).includes('NOPERM'), 'the user ran a denied command')
    expect((await refusal('EVAL', 'return redis.call("SET", "other", 1)', '0')).includes("can't access"),
      'a script wrote a key without permission')
  }
  await check('app:before')
  await disturb()
  await check('app:after')
}
