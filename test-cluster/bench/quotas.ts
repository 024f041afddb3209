import { setTimeout as sleep } from 'node:timers/promises'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { type Moved, runConsume, runProduce } from 'trimaran/perf'
import { type Address, withConnection } from './client.ts'
import type { Figure } from './figures.ts'
import { bootstrapOf, withTopic } from './load.ts'
import type { Measurement } from './measurement.ts'
import { withRunning } from './running.ts'

const usualRounds = 1
const durationMs = 10_000
/** With the default quota windows, an idle client may use this much of its quota at once. */
const burstMs = 10_000
/** The consumer has the lower quota, so that it cannot read in its time all that was produced. */
const producerRate = 4_000_000
const consumerRate = 2_000_000
const batchBytes = 16 * 1024
/** The time in which a quota becomes known to all brokers. */
const settleMs = 500

/** Measures an unthrottled client's throughput in its first ten seconds under a quota. */
export const quotas: Measurement = {
  name: 'quotas',
  title: 'what a throttled client gets in its first ten seconds, relative to quota plus burst',
  isOnDemand: true,
  areRunning: true,
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    const taken = await withRunning(context, async ([ours]) => {
      const all: Shares[] = []
      for (let at = 1; at <= rounds; at++) {
        const shares = await throttled(ours?.addresses ?? [], `quotas-${at}-${process.pid}`)
        all.push(shares)
        context.progress(
          `${at}/${rounds}: produce ${shares.produce.toFixed(3)}, consume ${shares.consume.toFixed(3)}`,
        )
      }
      return all
    })
    const figure = (side: keyof Shares): Figure => ({
      name: `${side} in the first ten seconds under a quota, relative to quota plus burst`,
      unit: 'times',
      samples: taken.map(shares => shares[side]),
      must: [
        { of: 'min', atLeast: 0.9 },
        { of: 'max', below: 1.1 },
      ],
    })
    return {
      figures: [figure('produce'), figure('consume')],
      settings: `one partition, RF 3, acks=all, 1 KiB records in batches of ${batchBytes / 1024} KiB; ${producerRate / 1e6} MB/s to produce and ${consumerRate / 1e6} MB/s to consume, for a new client id, without a warm-up.`,
    }
  },
}

interface Shares {
  readonly produce: number
  readonly consume: number
}

/** `name` is that of the topic, and the client id. */
async function throttled(brokers: readonly Address[], name: string): Promise<Shares> {
  const load = { bootstrapServers: bootstrapOf(brokers), clientId: name, durationMs }
  const rateOf = ({ bytes, elapsedMs }: Moved): number => (bytes * 1000) / (elapsedMs + burstMs)
  await alterQuotas(brokers, name, false)
  try {
    return await withTopic(brokers, name, async () => {
      const records = { topic: name, partitions: [0], recordSizeBytes: 1024, batchBytes }
      const produced = await runProduce({ ...load, ...records })
      const consumed = await runConsume({ ...load, topics: [name], fromBeginning: true })
      return { produce: rateOf(produced) / producerRate, consume: rateOf(consumed) / consumerRate }
    })
  } finally {
    await alterQuotas(brokers, name, true)
  }
}

async function alterQuotas(
  brokers: readonly Address[],
  id: string,
  remove: boolean,
): Promise<void> {
  const entity = [{ entityType: 'client-id', entityName: id }]
  const ops = [
    { key: 'producer_byte_rate', value: producerRate, remove },
    { key: 'consumer_byte_rate', value: consumerRate, remove },
  ]
  const { entries } = await withConnection(brokers, admin =>
    admin.request(apis.alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false }),
  )
  const errorCode = entries[0]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
  if (errorCode !== errorCodes.NONE)
    throw new Error(`Cannot alter the quotas of ${id}: ${errorInfo(errorCode).name}`)
  await sleep(settleMs)
}
