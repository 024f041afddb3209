import { isMainThread, threadId } from 'node:worker_threads'
import { serveJobs } from '../../src/threads/serve-jobs.ts'

export class Rejection extends Error {}

/** Reverses each part and reports which thread ran it. `data` can request a failure. */
export const reverse = {
  name: 'reverse',
  run({ data, bytes }) {
    if (data === 'throw') throw new Rejection()
    if (data === 'die' && !isMainThread) process.exit(7)
    if (data === 'bug' && !isMainThread) throw new TypeError('a bug')
    if (data === 'hang') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
    return { data: threadId, bytes: bytes.map(part => part.toReversed()) }
  },
}

if (!isMainThread) serveJobs([reverse])
