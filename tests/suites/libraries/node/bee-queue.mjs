import Queue from 'bee-queue'
import { eventually, host, port, stalledJobs, use } from './_use.mjs'

await use('bee-queue', async disturb => {
  const done = new Set()
  const queue = new Queue('mails', { redis: { host, port }, activateDelayedJobs: true })
  queue.on('error', () => {})
  queue.process(async job => { done.add(job.data.number) })
  await queue.checkStalledJobs(stalledJobs.stalledInterval, () => {})

  for (let number = 0; number < 20; number++) {
    if (number === 10) await disturb()
    await eventually('the job is enqueued', () => queue.createJob({ number }).retries(3).save())
  }
  await eventually('all jobs are done', () => done.size === 20)
})
