import { parentPort } from 'node:worker_threads'
import {
  freeBuffer,
  type Job,
  type JobPayload,
  markOwned,
  isProgrammingError,
} from '@trimaran/common'
import {
  type Message,
  type JobRequest,
  type JobResult,
  unpackPayloads,
  postPayloads,
  readyMessage,
} from './messages.ts'

/** Runs the worker side of the pool: responds to each message with the results of its jobs. */
export function serveJobs(jobs: readonly Job<unknown, unknown>[]): void {
  const port = parentPort
  if (port === null) throw new Error('serveJobs must be called in a worker thread')
  const byName = new Map(jobs.map(job => [job.name, job]))
  const run = ({ data: { name, input }, bytes }: JobPayload<JobRequest>): JobPayload<JobResult> => {
    const job = byName.get(name)
    if (job === undefined) throw new Error(`the job ${name} is not listed in threads/jobs.ts`)
    const startMs = performance.now()
    try {
      const result = job.run({ data: input, bytes })
      const elapsedMs = performance.now() - startMs
      return { data: { output: result.data, elapsedMs }, bytes: result.bytes }
    } catch (error) {
      // The rerun may succeed, and would then hide the bug.
      if (isProgrammingError(error)) port.postMessage(error)
      // Cloning the error would lose its class. The pool reruns the job on the event loop to get
      // the original error.
      return { data: null, bytes: [] }
    }
  }
  port.on('message', (message: Message<JobRequest>) => {
    postPayloads(port, unpackPayloads(message).map(run))
    // The next message can then reuse the memory without waiting for a GC.
    freeBuffer(markOwned(new Uint8Array(message.buffer)))
  })
  port.postMessage(readyMessage)
}
