import Queue from 'bull'
import { connection, eventually, stalledJobs, use } from './_use.mjs'

await use('bull', async disturb => {
  const done = new Set()
  const queue = new Queue('mails', { redis: { ...connection, enableReadyCheck: false }, settings: stalledJobs })
  queue.on('error', () => {})
  queue.process(async job => { done.add(job.data.number) })

  for (let number = 0; number < 20; number++) {
    if (number === 10) await disturb()
    await eventually('the job is enqueued', () => queue.add({ number }, { delay: number % 2 ? 200 : 0 }))
  }
  await eventually('all jobs are done', () => done.size === 20)
})
