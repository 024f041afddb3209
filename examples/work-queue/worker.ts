/** A worker of a queue: what a team would have in its own `src`. Any number of them may share one partition. */
import type { ShareConsumer } from 'trimaran/client'

export interface Job {
  readonly image: string
}

/** Resolves when the consumer is closed. A job that throws is tried again, by any worker, up to the group's limit. */
export async function work(
  consumer: ShareConsumer,
  handle: (job: Job, attempt: number) => Promise<void> | void,
): Promise<void> {
  while (!consumer.isClosed) {
    for (const record of await consumer.poll()) {
      const job = jobOf(record.value)
      try {
        if (job !== null) await handle(job, record.deliveryCount)
        // No further attempt would make sense of a record that is not a job.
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
