/**
 * Measures consumer groups (KIP-848) and share groups (KIP-932) with franz-go, and what a very
 * large group costs.
 */
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { runOk } from '../support/run.ts'
import { createTopic, layoutOf, untilGiven, withConnection } from './client.ts'
import { untilHealthy, type Cluster } from './cluster.ts'
import type { Figure } from './figures.ts'
import { buildGoProgram } from './go-program.ts'
import { formLargeGroup } from './large-group.ts'
import { bootstrapOf } from './load.ts'
import { isThere } from './loads.ts'
import { deleteTopics } from './many-topics.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { untilWrittenBack } from './page-cache.ts'
import { busyCores, pidsOf, processorMs } from './processes.ts'
import { figureOf } from './running.ts'
import { samplesOf, type Turns } from './sides.ts'
import { inTurns } from './turns.ts'

const usualRounds = 3
const recordBytes = 100
const loadTimeoutMs = 300_000
/** Both clusters have Kafka's default, whatever their own is. */
const heartbeatIntervalMs = 5000
const groupResource = 32
const idleMs = 2000

const topicOf = (word: string, partitions: number, records = partitions) => ({
  topic: `groups-${process.pid}-${word}`,
  partitions,
  records,
})
const three = { ...topicOf('three', 6), members: 3 }
const queue = { ...topicOf('queue', 10, 2_000_000), members: 10 }
const hundred = { ...topicOf('wide', 1000), members: 100 }
const large = { ...hundred, members: 5000 }
const small = { ...topicOf('narrow', 100), members: 500 }
type Shape = typeof three

/** Unmeasured rounds that create the internal topics and warm up the JVM. */
const warmUpRounds = { ours: 1, beside: 3 } as const

interface LoadReport {
  readonly firstMs: number
  readonly elapsedMs: number
  readonly moved: number
}

interface Taken {
  readonly formed: readonly LoadReport[]
  readonly shared: readonly LoadReport[]
  readonly joined: readonly LoadReport[]
  /** The CPU time is null if the processes are not visible. */
  readonly costs: readonly { readonly smallMs: number | null; readonly largeMs: number | null }[]
}

export const groups: Measurement = {
  name: 'groups',
  title: 'consumer groups that form and grow, and records through a share group',
  isOnDemand: true,
  async measure(context) {
    if (!(await isThere('go', 'version')))
      return { figures: [], settings: 'not measured, because its client needs Go.' }
    const program = await buildGoProgram(context, 'group-load')
    const once = { rounds: 1, besideRounds: 1, needsControl: false, needsProcesses: true }
    const turns = await inTurns(context, once, async cluster => {
      try {
        await cluster.launch()
        await untilHealthy(cluster.addresses)
        return await new GroupLoads(context, cluster, program).measure()
      } finally {
        const topics = [three, queue, hundred, small].map(({ topic }) => topic)
        // A cleanup error must not mask the measurement's error.
        if (cluster.isLasting) await deleteTopics(cluster.addresses, topics).catch(() => null)
        await cluster.stop()
      }
    })
    return {
      figures: figuresOf(turns),
      settings: `franz-go with the \`uniform\` assignor, RF 3, and a heartbeat interval of ${heartbeatIntervalMs / 1000} s in both clusters. A consumer group's time runs from the start of its new members until each member has its share and has read a record of every partition in it. The share group accepts ${queue.records / 1e6} million records of ${recordBytes} B in batches of 16 KiB from ${queue.partitions} partitions; its time begins when its members have had two intervals to join. The groups of ${small.members} and of ${large.members.toLocaleString('en')} have a partition for every five members, who join at once, keep the intervals that they are told and read nothing; the processor time is that of all nodes until the group is stable, less what they use when idle. Each cluster is measured alone, after rounds that do not count: ours ${warmUpRounds.ours}, Kafka ${warmUpRounds.beside}.${turns.note}`,
    }
  },
}

function figuresOf({ ours = [], beside = [] }: Turns<Taken>): Figure[] {
  const of = <T>(pick: (taken: Taken) => readonly T[]): Turns<T> => ({
    ours: ours.flatMap(pick),
    beside: beside.flatMap(pick),
  })
  const [formed, joined] = [of(each => each.formed), of(each => each.joined)]
  const costs = of(each => each.costs)
  const join = 'one member joins 100 with 1,000 partitions'
  const cost = 'processor time to form a group of'
  const mustMove = Math.floor(hundred.partitions / (hundred.members + 1))
  const elapsed = ({ elapsedMs }: LoadReport): number => elapsedMs
  return [
    figureOf(
      formed,
      { name: 'three members start → the first reads', unit: 'ms' },
      each => each.firstMs,
    ),
    figureOf(
      formed,
      { name: 'three members start → each reads its share', unit: 'ms', ratioMust: { below: 0.5 } },
      elapsed,
    ),
    figureOf(
      joined,
      { name: `${join} → all read again`, unit: 'ms', ratioMust: { below: 1 } },
      elapsed,
    ),
    {
      name: `${join}: partitions that move, beside the ${mustMove} that must`,
      unit: 'times',
      ...samplesOf(joined, ({ moved }) => moved / mustMove),
      must: [{ of: 'max', below: 1.1 }],
    },
    figureOf(
      of(each => each.shared),
      {
        name: 'records through a share group of ten',
        unit: 'records/s',
        ratioMust: { atLeast: 1 },
      },
      ({ elapsedMs }) => (queue.records * 1000) / elapsedMs,
    ),
    { name: `${cost} 5,000`, unit: 'ms', ...samplesOf(costs, each => each.largeMs), must: [] },
    {
      name: `${cost} 5,000, beside one of 500`,
      unit: 'times',
      ...samplesOf(costs, ({ smallMs, largeMs }) => smallMs && largeMs && largeMs / smallMs),
      must: [{ of: 'median', below: 13 }],
    },
  ]
}

class GroupLoads {
  readonly #context: BenchContext
  readonly #cluster: Cluster
  readonly #program: string
  #groups = 0

  constructor(context: BenchContext, cluster: Cluster, program: string) {
    this.#context = context
    this.#cluster = cluster
    this.#program = program
  }

  /** The 1,000-partition topic is created late, because it keeps an idle Kafka busy. */
  async measure(): Promise<Taken> {
    await this.#fill(three)
    await this.#fill(queue)
    const formed = await this.#rounds('three', () => this.#run('form', three))
    const settleMs = 2 * heartbeatIntervalMs + 1000
    const shared = await this.#rounds('share', () => this.#run('share', queue, settleMs))
    await this.#fill(small)
    await this.#fill(hundred)
    const costs = await this.#rounds('large', async () => ({
      smallMs: await this.#costOf(small),
      largeMs: await this.#costOf(large),
    }))
    // Wait until members return to their normal heartbeat interval, and vary the phase by round.
    const restMs = (at: number): number => heartbeatIntervalMs * (1 + ((at * 0.37) % 1))
    const joined = await this.#rounds('join', at => this.#run('join', hundred, restMs(at)), 0)
    return { formed, shared, joined, costs }
  }

  async #rounds<T>(
    what: string,
    round: (at: number) => Promise<T>,
    uncounted: number = this.#cluster.side === 'ours' ? warmUpRounds.ours : warmUpRounds.beside,
  ): Promise<T[]> {
    const rounds = this.#context.rounds(usualRounds)
    const all: T[] = []
    for (let at = 1 - uncounted; at <= rounds; at++) {
      const taken = await round(at)
      const which = at < 1 ? 'warm-up' : `${at}/${rounds}`
      this.#context.progress(`${what} ${which}${this.#cluster.label}: ${JSON.stringify(taken)}`)
      if (at >= 1) all.push(taken)
    }
    return all
  }

  async #fill(shape: Shape): Promise<void> {
    const { topic: name, partitions } = shape
    await withConnection(this.#cluster.addresses, async admin => {
      await createTopic(admin, { name, partitions })
      await untilGiven(
        `topic ${name} is in sync`,
        () => layoutOf(admin, name, { inSync: true }),
        100,
      )
    })
    await this.#run('fill', shape)
    await untilWrittenBack()
  }

  async #newGroup(): Promise<string> {
    const resourceName = `groups-${process.pid}-${++this.#groups}`
    const configs = Object.entries({
      'share.auto.offset.reset': 'earliest',
      'share.heartbeat.interval.ms': String(heartbeatIntervalMs),
      'consumer.heartbeat.interval.ms': String(heartbeatIntervalMs),
    }).map(([name, value]) => ({ name, configOperation: 0, value }))
    const resources = [{ resourceType: groupResource, resourceName, configs }]
    const { responses } = await withConnection(this.#cluster.addresses, admin =>
      admin.request(apis.incrementalAlterConfigs, { resources, validateOnly: false }),
    )
    for (const { errorCode, errorMessage } of responses)
      if (errorCode !== errorCodes.NONE)
        throw new Error(`cannot set the group config: ${errorMessage ?? errorInfo(errorCode).name}`)
    return resourceName
  }

  async #run(mode: string, shape: Shape, restMs = 0): Promise<LoadReport> {
    const servers = bootstrapOf(this.#cluster.addresses)
    const group = await this.#newGroup()
    const flags = { ...shape, mode, servers, group, bytes: recordBytes, rest: `${restMs}ms` }
    const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`)
    const { stdout } = await runOk(this.#program, args, { timeoutMs: loadTimeoutMs })
    return JSON.parse(stdout) as LoadReport
  }

  async #costOf(shape: Shape): Promise<number | null> {
    const pids = pidsOf(await this.#cluster.processes())
    if (pids === null) return null
    const usedMs = (): number => pids.reduce((sum, pid) => sum + processorMs(pid), 0)
    const groupId = await this.#newGroup()
    return formLargeGroup(this.#cluster.addresses, { ...shape, groupId }, async form => {
      const idleCores = await busyCores(pids, idleMs)
      const [startMs, beforeMs] = [performance.now(), usedMs()]
      await form()
      return Math.max(1, usedMs() - beforeMs - idleCores * (performance.now() - startMs))
    })
  }
}
