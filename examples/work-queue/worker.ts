/**
 * A queue worker. In a real project this file would be in `src`. Any number of workers can share
 * one partition.
 */
import type { ShareConsumer } from 'trimaran/client'

export interface Job {
  readonly image: string
}

/**
 * Resolves when the consumer is closed. A job that throws is redelivered to any worker, up to the
 * group's delivery limit.
 */
export async function work(
  consumer: ShareConsumer,
  handle: (job: Job, attempt: number) => Promise<void> | void,
): Promise<void> {
  while (!consumer.isClosed) {
    for (const record of await consumer.poll()) {
      const job = jobOf(record.value)
      try {
        if (job !== null) await handle(job, record.deliveryCount)
        // Retrying cannot fix a malformed record, so reject it.
        consumer.acknowledge(record, job === null ? 'reject' : 'accept')
      } catch {
        consumer.acknowledge(record, 'release')
      }
    }
  }
}

function jobOf(value: Uint8Array | null): Job | null {
  try {
    const job = JSON.parse(Buffer.from(value ?? []).toString()) as Partial<Job>
    return typeof job.image === 'string' ? { image: job.image } : null
  } catch {
    return null
  }
}
