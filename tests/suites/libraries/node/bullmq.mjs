import { Queue, QueueEvents, Worker } from 'bullmq'
import { connection, eventually, stalledJobs, use } from './_use.mjs'

await use('bullmq', async disturb => {
  const done = new Set()
  const told = new Set()
  const queue = new Queue('mails', { connection })
  const events = new QueueEvents('mails', { connection })
  events.on('completed', ({ jobId }) => told.add(jobId))
  await events.waitUntilReady()
  const worker = new Worker('mails', async job => { done.add(job.data.number) }, { connection, ...stalledJobs })
  worker.on('error', () => {})

  for (let number = 0; number < 20; number++) {
    if (number === 10) await disturb()
    await eventually('the job is enqueued', () => queue.add('send', { number }, { delay: number % 2 ? 200 : 0, attempts: 3 }))
  }
  await eventually('all jobs are done', () => done.size === 20)
  await eventually('the job events are received', () => told.size >= 10)
})
