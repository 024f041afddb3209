/** Synchronous producers that await each small record before sending the next. */
import { randomBytes } from 'node:crypto'
import { createInterface } from 'node:readline'
import { must } from '@trimaran/common'
import { Kafka, logLevel, Partitioners, type Producer } from 'kafkajs'
import { Running } from '../../support/run.ts'
import type { Address } from '../client.ts'
import { quantile } from '../figures.ts'
import { bootstrapOf, partitionCount } from '../load.ts'

export const recordBytes = 300

export interface AwaitedJob {
  readonly addresses: readonly Address[]
  readonly topic: string
  readonly clients: number
  readonly durationMs: number
  /** Called when all clients are connected and measurement starts, and again when it ends. */
  mark(): void
}

export interface AwaitedReport {
  readonly records: number
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
}

export interface AwaitingClient {
  readonly name: 'franz-go' | 'kafkajs'
  run(job: AwaitedJob): Promise<AwaitedReport>
}

/** `program` is the `awaited-load` binary, which prints a line when measurement starts and ends. */
export const franzGo = (program: string): AwaitingClient => ({
  name: 'franz-go',
  async run(job) {
    const { addresses, topic, clients, durationMs } = job
    const flags = {
      servers: bootstrapOf(addresses),
      topic,
      clients,
      bytes: recordBytes,
      uncounted: partitionCount,
      for: `${durationMs}ms`,
    }
    const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`)
    const running = new Running(program, args)
    const input = must(running.child.stdout, 'the client process has no stdout pipe')
    createInterface({ input }).on('line', () => job.mark())
    const { code, stdout, stderr } = await running.outcome()
    if (code !== 0) throw new Error(`franz-go exited with code ${code}: ${stderr.trim()}`)
    return JSON.parse(stdout.slice(stdout.indexOf('{'))) as AwaitedReport
  },
})

/** Runs in this process, so that its code stays compiled from one round to the next. */
export const kafkajs: AwaitingClient = {
  name: 'kafkajs',
  async run(job) {
    const { addresses, topic, clients, durationMs } = job
    const brokers = bootstrapOf(addresses).split(',')
    const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING })
    const producers = Array.from({ length: clients }, () =>
      kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner }),
    )
    const record = { topic, messages: [{ value: randomBytes(recordBytes) }] }
    const inEach = (work: (producer: Producer) => Promise<void>) => Promise.all(producers.map(work))
    try {
      await inEach(async producer => {
        await producer.connect()
        for (let count = 0; count < partitionCount; count++) await producer.send(record)
      })
      job.mark()
      const tookMs: number[] = []
      const startMs = performance.now()
      await inEach(async producer => {
        do {
          const sentMs = performance.now()
          await producer.send(record)
          tookMs.push(performance.now() - sentMs)
        } while (performance.now() - startMs < durationMs)
      })
      const perSecond = (tookMs.length * 1000) / (performance.now() - startMs)
      job.mark()
      const [p50Ms, p99Ms] = [quantile(tookMs, 0.5), quantile(tookMs, 0.99)]
      return { records: tookMs.length, perSecond, p50Ms, p99Ms }
    } finally {
      await inEach(producer => producer.disconnect())
    }
  },
}
