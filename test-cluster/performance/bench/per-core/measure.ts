/** Runs one load against the servers of each side, in alternating rounds. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { createTopic, describeTopic, poll, untilHealthy, withConnection } from '../client.ts'
import { cpuTimeMs, jitTimeMs, mainThreadTimeMs, sum } from '../processes.ts'
import { type Client, type Load, type Target, topic } from './loads.ts'
import type { Servers } from './servers.ts'

export interface Sample {
  readonly perSecond: number
  /** CPU time per operation, of all threads of all nodes. */
  readonly processMicros: number
  /** The same for the main threads, which has no meaning for Kafka. */
  readonly loopMicros: number
  /** The share of its core that the load has used. Near 1, it limits the rate. */
  readonly loadShare: number
}

export interface Timing {
  readonly seconds: number
  readonly warmUpSeconds: number
  readonly rounds: number
  readonly profileDirectory: string | undefined
}

/** Kafka is warm once its JIT compiler takes less than this share of an interval. */
const kafkaWarmUp = { jitShareMax: 0.03, intervalSeconds: 5, intervalsMax: 36 }

async function createTarget(side: string, servers: Servers, load: Load): Promise<Target> {
  const { addresses } = servers
  const { partitionCount: partitions, nodeCount: replicationFactor } = load
  if (side === 'floor') {
    const leaders = Array.from({ length: partitions }, () => must(addresses[0], 'an address'))
    return { leaders, isFloor: true }
  }
  await untilHealthy(addresses)
  await withConnection(addresses, admin =>
    createTopic(admin, { name: topic, partitions, replicationFactor }),
  )
  const layouts = await Promise.all(
    addresses.map(address =>
      withConnection([address], admin =>
        poll('the topic is in sync', () => describeTopic(admin, topic, { inSync: true }), 50),
      ),
    ),
  )
  const layout = must(layouts[0], 'the layout of the topic')
  const leaders = layout.leaders.map(id => must(layout.addresses.get(id), 'a leader'))
  await untilLeading({ leaders, isFloor: false })
  return { leaders, isFloor: false }
}

/** A broker lists a partition before it has created its log. */
async function untilLeading({ leaders }: Target): Promise<void> {
  for (const address of new Set(leaders)) {
    const partitions = leaders.flatMap((leader, partitionIndex) =>
      leader === address ? [{ partitionIndex, timestamp: -1 }] : [],
    )
    const request = { replicaId: -1, topics: [{ name: topic, partitions }] }
    await withConnection([address], admin =>
      poll(
        'every partition has a log',
        async () => {
          const { topics } = await admin.request(apis.listOffsets, request)
          return topics[0]?.partitions.every(({ errorCode }) => errorCode === 0) === true || null
        },
        50,
      ),
    )
  }
}

async function runRound(
  { pids }: Servers,
  clients: readonly Client[],
  seconds: number,
): Promise<Sample> {
  const readCpuMs = () => [sum(pids.map(cpuTimeMs)), sum(pids.map(mainThreadTimeMs))] as const
  const [before, loadBefore, startMs] = [readCpuMs(), process.cpuUsage(), performance.now()]
  const { promise: ended, resolve: end } = Promise.withResolvers<void>()
  let operations = 0
  let isRunning = true
  const timer = setTimeout(end, seconds * 1000)
  const running = Promise.all(
    clients.map(({ wire, script, isBackground }) =>
      wire.run(script, count => {
        if (isBackground !== true) operations += count
        return isRunning
      }),
    ),
  )
  await Promise.race([ended, running]).finally(() => {
    isRunning = false
    clearTimeout(timer)
  })
  const [after, elapsedMs] = [readCpuMs(), performance.now() - startMs]
  const { user, system } = process.cpuUsage(loadBefore)
  const sample = {
    perSecond: (operations / elapsedMs) * 1000,
    processMicros: ((after[0] - before[0]) * 1000) / operations,
    loopMicros: ((after[1] - before[1]) * 1000) / operations,
    loadShare: (user + system) / 1000 / elapsedMs,
  }
  await running
  return sample
}

async function warmUpKafka(servers: Servers, clients: readonly Client[]): Promise<void> {
  const { jitShareMax, intervalSeconds, intervalsMax } = kafkaWarmUp
  const readJitMs = (): number => sum(servers.pids.map(jitTimeMs))
  for (let interval = 0; interval < intervalsMax; interval++) {
    const beforeMs = readJitMs()
    await runRound(servers, clients, intervalSeconds)
    if (readJitMs() - beforeMs < jitShareMax * intervalSeconds * 1000) return
  }
  throw new Error(`Kafka was still compiling after ${intervalsMax * intervalSeconds} s of load`)
}

async function saveProfile(url: string, seconds: number, file: string): Promise<void> {
  const response = await fetch(`${url}/profile?seconds=${seconds}`)
  if (!response.ok) throw new Error(`${url}/profile failed: ${await response.text()}`)
  writeFileSync(file, await response.text())
}

/** Launches the servers, and returns the samples of each side. The caller stops the servers. */
export async function measureLoad(
  load: Load,
  sides: ReadonlyMap<string, Servers>,
  { seconds, warmUpSeconds, rounds, profileDirectory }: Timing,
): Promise<Map<string, Sample[]>> {
  const runs: { side: string; servers: Servers; clients: Client[]; samples: Sample[] }[] = []
  try {
    for (const [side, servers] of sides) {
      await servers.launch()
      const clients = await load.connect(await createTarget(side, servers, load))
      runs.push({ side, servers, clients, samples: [] })
      if (side === 'kafka') await warmUpKafka(servers, clients)
      await runRound(servers, clients, warmUpSeconds)
    }
    for (let round = 0; round < rounds; round++)
      for (const { servers, clients, samples } of runs)
        samples.push(await runRound(servers, clients, seconds))
    for (const { side, servers, clients } of runs) {
      if (profileDirectory === undefined || servers.httpUrls === undefined) continue
      mkdirSync(profileDirectory, { recursive: true })
      const prefix = join(profileDirectory, `${load.name}-${side}`)
      const downloads = servers.httpUrls.map((url, index) =>
        saveProfile(url, Math.ceil(seconds), `${prefix}-${index + 1}.cpuprofile`),
      )
      await Promise.all([...downloads, runRound(servers, clients, Math.ceil(seconds) + 0.5)])
    }
    return new Map(runs.map(({ side, samples }) => [side, samples]))
  } finally {
    for (const { wire } of runs.flatMap(({ clients }) => clients)) wire.close()
  }
}
