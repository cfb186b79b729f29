// A load generator for ../Handovers/Loads.cs. The argument selects the client: ioredis or redis.
import { createRequire } from 'node:module'

const require = createRequire(import.meta.url)
const library = process.argv[2]
const url = `redis://${process.env.REDIS_HOST}:${process.env.REDIS_PORT}`
const client = library === 'ioredis' ? new (require('ioredis'))(url) : await require('redis').createClient({ url, RESP: 3 }).connect()
await client.ping()
console.log(library, require(`${library}/package.json`).version)

const requests = []
const errors = []
const start = performance.now()
const timer = setInterval(() => {
  while (requests.length < performance.now() - start) requests.push(client.incr('count').catch(error => errors.push(error)))
}, 1)
await new Promise(resolve => process.stdin.on('end', resolve).resume())
clearInterval(timer)
await Promise.all(requests)
if (errors.length > 0) console.error(errors[0])
console.log(`${requests.length}\n${errors.length}`)
process.exit(0)
