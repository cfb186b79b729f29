import { Queue, Scheduler, Worker } from 'node-resque'
import { eventually, host, port, use } from './_use.mjs'

await use('node-resque', async disturb => {
  const done = new Set()
  const jobs = { add: { perform: async number => { done.add(number) } } }
  const connection = { pkg: 'ioredis', host, port, database: 0 }
  const queue = new Queue({ connection }, jobs)
  const worker = new Worker({ connection, queues: ['sums'], timeout: 50 }, jobs)
  const scheduler = new Scheduler({ connection })
  for (const one of [queue, worker]) one.on('error', () => {})
  // The scheduler stops polling after an error reply, such as TIMEOUT during an election.
  scheduler.on('error', () => setTimeout(() => scheduler.poll().catch(error => scheduler.emit('error', error)), 1000))
  await queue.connect()
  await worker.connect()
  await scheduler.connect()
  worker.start()
  scheduler.start()

  for (let number = 0; number < 20; number++) {
    if (number === 10) {
      // node-resque loses a job if the reply that delivers it is lost, so no job may be in transit when the leader is killed.
      await eventually('the first jobs are done', () => done.size === 10)
      await queue.enqueue('held', 'add', [20])
      await disturb()
      worker.queues.push('held')
    }
    await eventually('the job is enqueued', () =>
      (number % 2 ? queue.enqueueIn(100, 'sums', 'add', [number]) : queue.enqueue('sums', 'add', [number])).then(() => true))
  }
  await eventually('all jobs are done', () => done.size === 21, 60)
})
