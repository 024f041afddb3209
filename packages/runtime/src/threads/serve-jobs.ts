import { parentPort } from 'node:worker_threads'
import type { Job, Parcel } from '@trimaran/common'
import { type Message, type Order, type Outcome, parcelsOf, post, ready } from './messages.ts'

/** Makes this thread one of a pool: it answers each message with the outcomes of its jobs. */
export function serveJobs(jobs: readonly Job<unknown, unknown>[]): void {
  const port = parentPort
  if (port === null) throw new Error('jobs are served only in a thread of the pool')
  const byName = new Map(jobs.map(job => [job.name, job]))
  const run = ({ data: { name, input }, bytes }: Parcel<Order>): Parcel<Outcome> => {
    const job = byName.get(name)
    if (job === undefined) throw new Error(`the job ${name} is not listed in threads/jobs.ts`)
    const startMs = performance.now()
    try {
      const result = job.run({ data: input, bytes })
      const elapsedMs = performance.now() - startMs
      return { data: { output: result.data, elapsedMs }, bytes: result.bytes }
    } catch {
      // A clone of the error would lose its class. The pool runs the job again, and gets the error itself.
      return { data: null, bytes: [] }
    }
  }
  port.on('message', (message: Message<Order>) => {
    post(port, parcelsOf(message).map(run))
    // The next message takes this memory, without a collection.
    message.buffer.transfer(0)
  })
  port.postMessage(ready)
}
