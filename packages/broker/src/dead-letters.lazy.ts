/** Dead-letter queues of share groups. The built package loads this on first use. */
export { DeadLetterQueues } from './dead-letters/queues.ts'
