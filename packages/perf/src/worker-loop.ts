/**
 * The main loop of a load generator thread: connect, wait for the start command, run, report and
 * exit.
 */
import type { MessagePort } from 'node:worker_threads'
import { ClientError } from '@trimaran/client'
import { ConsumerWorkload } from './consumer-workload.ts'
import { EndToEndWorkload } from './end-to-end-workload.ts'
import type {
  ValidatedConsumeOptions,
  ValidatedEndToEndOptions,
  ValidatedProduceOptions,
} from './options.ts'
import { ProducerWorkload } from './producer-workload.ts'
import { TransactionalWorkload } from './transactional-workload.ts'
import type { WorkShare, Workload, WorkerCommand, WorkerMessage } from './workload.ts'

export type WorkerAssignment = { readonly share: WorkShare } & (
  | { readonly kind: 'produce'; readonly options: ValidatedProduceOptions }
  | { readonly kind: 'consume'; readonly options: ValidatedConsumeOptions }
  | { readonly kind: 'e2e'; readonly options: ValidatedEndToEndOptions }
)

const tickMs = 1000

function createWork(
  assignment: WorkerAssignment,
  post: (message: WorkerMessage) => void,
): Workload {
  const { share } = assignment
  switch (assignment.kind) {
    case 'produce':
      return assignment.options.transactions === undefined
        ? new ProducerWorkload(assignment.options, share)
        : new TransactionalWorkload(assignment.options, assignment.options.transactions)
    case 'consume':
      return new ConsumerWorkload(assignment.options, share, membership =>
        post({ type: 'joined', membership }),
      )
    case 'e2e':
      return new EndToEndWorkload(assignment.options, share)
  }
}

/** The CPU time of this thread. Bun and Deno may offer only the event loop's active time. */
const cpuMs = (): number => {
  if (typeof process.threadCpuUsage !== 'function') return performance.eventLoopUtilization().active
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}

export async function runWorker(port: MessagePort, assignment: WorkerAssignment): Promise<void> {
  const post = (message: WorkerMessage): void => port.postMessage(message)
  const work = createWork(assignment, post)
  const aborted = Promise.withResolvers<void>()
  const started = Promise.withResolvers<void>()
  port.on('message', (command: WorkerCommand) => {
    if (command === 'start') started.resolve()
    else if (command === 'sample') post({ type: 'sample', sample: work.sample() })
    else if (command === 'formed') work.onGroupFormed()
    else if (command === 'stop') work.stop()
    else aborted.resolve()
  })
  let tick: NodeJS.Timeout | null = null
  try {
    await Promise.race([work.open(), aborted.promise])
    post({ type: 'ready' })
    await Promise.race([started.promise, aborted.promise])
    const fromCpuMs = cpuMs()
    tick = setInterval(() => work.tick(performance.now()), tickMs)
    work.start()
    await Promise.race([work.done, aborted.promise])
    post({
      type: 'done',
      outcome: work.outcome(),
      sample: work.sample(),
      cpuMs: cpuMs() - fromCpuMs,
    })
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error)
    post({ type: 'failed', message, problem: error instanceof ClientError ? error.problem : null })
  } finally {
    if (tick !== null) clearInterval(tick)
    await work.close().catch(() => {})
    port.close()
  }
}
