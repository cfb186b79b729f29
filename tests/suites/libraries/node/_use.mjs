// Shared helpers for the Node.js library tests. The Libraries project runs each test and documents the protocol between them.
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'

export const host = process.env.REDIS_HOST
export const port = Number(process.env.REDIS_PORT)
export const url = `redis://${host}:${port}`
export const connection = { host, port, maxRetriesPerRequest: null }

// If the leader is killed while a worker fetches a job, the job stays active until the library finds that it has stalled.
// With the default settings of Bull and BullMQ, that takes longer than the tests wait.
export const stalledJobs = { lockDuration: 3000, stalledInterval: 3000, maxStalledCount: 5 }

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]()

/** Asks the test runner to kill the Raft leader, and waits until a new leader is elected. */
async function disturb() {
  console.log('disturb')
  await lines.next()
}

/** Waits until the condition is true. An exception counts as false and is reported if the timeout expires. */
export async function eventually(what, condition, seconds = 30) {
  const deadline = Date.now() + seconds * 1000
  let last
  for (;;) {
    try {
      if (await condition()) return
      last = undefined
    } catch (error) {
      last = error
    }
    if (Date.now() > deadline) {
      throw new Error(`Error: timed out after ${seconds} s waiting until ${what}${last ? ` (${last.message})` : ''}`)
    }
    await new Promise(resolve => setTimeout(resolve, 20))
  }
}

export function expect(isSo, otherwise) {
  if (!isSo) throw new Error(`Error: ${otherwise}`)
}

/** Runs a library test, or prints the library's name and version when called with --version. */
export async function use(library, program) {
  if (process.argv[2] === '--version') {
    console.log(library, JSON.parse(readFileSync(new URL(`node_modules/${library}/package.json`, import.meta.url))).version)
    process.exit(0)
  }
  try {
    await program(disturb)
    process.exit(0)
  } catch (error) {
    console.error(error.stack ?? error)
    process.exit(1)
  }
}
