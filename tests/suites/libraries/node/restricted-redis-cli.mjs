import { execFileSync } from 'node:child_process'
import { authority, checkRights, password, username } from './_restricted.mjs'
import { host, port, use } from './_use.mjs'

const run = (...words) => execFileSync('redis-cli', words, { encoding: 'utf8', stdio: 'pipe' }).trim()
if (process.argv[2] === '--version') {
  console.log(run('--version'))
  process.exit(0)
}

const options = ['-e', '-h', host, '-p', `${port}`, '--tls', '--cacert', authority, '--user', username, '--pass', password]
await use('redis-cli', disturb => checkRights(async (...words) => run(...options, ...words), disturb))
