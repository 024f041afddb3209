/** Runs one load against the servers of each side, in alternating rounds. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { runOk } from '../../../support/run.ts'
import { untilIdle } from '../background-load.ts'
import { createTopic, describeTopic, poll, untilHealthy, withConnection } from '../client.ts'
import { cpuTimeMs, jitTimeMs, mainThreadTimeMs, sum } from '../processes.ts'
import type { SideOrFloor } from '../results.ts'
import type { Client, Load, Target } from './loads.ts'
import type { PinnedServers, Servers } from './servers.ts'

export interface Sample {
  readonly perSecond: number
  /** CPU time per operation, of all threads of all nodes. */
  readonly processMicros: number
  /** The same for the main threads, which has no meaning for Kafka. */
  readonly loopMicros: number
  /** The share of its core that the load has used. Near 1, it limits the rate. */
  readonly loadShare: number
  /** The share of the core that the JIT compilers have used. */
  readonly jitShare: number
}

export interface Timing {
  readonly seconds: number
  /** For a new process. One that has served another load gets a part of this. */
  readonly warmUpSeconds: number
  readonly rounds: number
  readonly profileDirectory?: string | undefined
  /** Called for each side after the rounds, while its clients are still connected. */
  readonly afterRounds?: (
    run: SideRun,
    round: (seconds: number) => Promise<Sample>,
  ) => Promise<void>
}

/** The speed of a shared machine drifts, which many short rounds spread evenly over the sides. */
export const defaultTiming = { seconds: 0.75, warmUpSeconds: 12, rounds: 7 }

const warmUpShares = { reused: 1 / 2, floor: 1 / 6 }
/** A broker is warm once its JIT compilers take less than this share of two intervals in a row. */
const warmth = { jitShareMax: 0.03, intervalSeconds: 2, secondsMax: { new: 100, reused: 24 } }
const profileSecondsMin = 3
const firstResponseMsMax = 30_000
const syncTimeoutMs = 300_000

interface SideRun {
  readonly side: SideOrFloor
  readonly servers: Servers
  readonly clients: readonly Client[]
  readonly samples: Sample[]
  warmUpSeconds: number
}

async function createTarget(
  side: SideOrFloor,
  servers: Servers,
  topic: string,
  load: Load,
): Promise<Target> {
  const { addresses } = servers
  const { partitionCount: partitions, nodeCount: replicationFactor } = load
  if (side === 'floor') {
    const leaders = Array.from({ length: partitions }, () => must(addresses[0], 'an address'))
    return { topic, leaders, isFloor: true }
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
  await untilLeading({ topic, leaders, isFloor: false })
  return { topic, leaders, isFloor: false }
}

/** A broker lists a partition before it has created its log. */
async function untilLeading({ topic, leaders }: Target): Promise<void> {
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

async function runRound({ side, servers, clients }: SideRun, seconds: number): Promise<Sample> {
  const { pids } = servers
  const readJitMs = (): number => sum(pids.map(jitTimeMs))
  const jitBeforeMs = readJitMs()
  const readCpuMs = () => [sum(pids.map(cpuTimeMs)), sum(pids.map(mainThreadTimeMs))] as const
  const [before, loadBefore, startMs] = [readCpuMs(), process.cpuUsage(), performance.now()]
  const { promise: ended, resolve: end, reject: fail } = Promise.withResolvers<void>()
  let operations = 0
  let isRunning = true
  // Without a warm-up, the first response can take longer than a round.
  const timer = setInterval(() => {
    if (operations > 0) end()
    else if (performance.now() - startMs > firstResponseMsMax)
      fail(new Error(`${side} completed no operation within ${firstResponseMsMax} ms`))
  }, seconds * 1000)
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
    clearInterval(timer)
  })
  const [after, elapsedMs] = [readCpuMs(), performance.now() - startMs]
  const { user, system } = process.cpuUsage(loadBefore)
  const sample = {
    perSecond: (operations / elapsedMs) * 1000,
    processMicros: ((after[0] - before[0]) * 1000) / operations,
    loopMicros: ((after[1] - before[1]) * 1000) / operations,
    loadShare: (user + system) / 1000 / elapsedMs,
    jitShare: (readJitMs() - jitBeforeMs) / elapsedMs,
  }
  await running
  return sample
}

/** V8 compiles on the pinned core too, so every side gets the same minimum. */
async function warmUp(run: SideRun, secondsIfNew: number, isNew: boolean): Promise<void> {
  const share = run.side === 'floor' ? warmUpShares.floor : isNew ? 1 : warmUpShares.reused
  const secondsMin = secondsIfNew * share
  if (secondsMin === 0) return
  if (run.side === 'floor') {
    await runRound(run, (run.warmUpSeconds = secondsMin))
    return
  }
  const { jitShareMax, intervalSeconds, secondsMax } = warmth
  // V8's threads also collect garbage, so their share may never fall below the maximum.
  const limit = run.side === 'kafka' ? secondsMax[isNew ? 'new' : 'reused'] : 2 * secondsMin
  let warmIntervals = 0
  while (run.warmUpSeconds < Math.max(secondsMin, warmIntervals < 2 ? limit : 0)) {
    const { jitShare } = await runRound(run, intervalSeconds)
    warmIntervals = jitShare < jitShareMax ? warmIntervals + 1 : 0
    run.warmUpSeconds += intervalSeconds
  }
}

async function saveProfile(url: string, seconds: number, file: string): Promise<void> {
  const response = await fetch(`${url}/profile?seconds=${seconds}`)
  if (!response.ok) throw new Error(`${url}/profile failed: ${await response.text()}`)
  writeFileSync(file, await response.text())
}

async function saveProfiles(run: SideRun, seconds: number, directory: string, load: Load) {
  if (run.servers.httpUrls === undefined) return
  mkdirSync(directory, { recursive: true })
  const downloads = run.servers.httpUrls.map((url, index) =>
    saveProfile(url, seconds, join(directory, `${load.name}-${run.side}-${index + 1}.cpuprofile`)),
  )
  await Promise.all([...downloads, runRound(run, seconds + 0.5)])
}

const pinTo = (cores: number | string) =>
  runOk('taskset', ['--all-tasks', '-cp', String(cores), String(process.pid)])

/** Returns the samples of each side. The servers keep running for the next load. */
export async function measureLoad(
  load: Load,
  pinned: PinnedServers,
  sides: readonly SideOrFloor[],
  { seconds, warmUpSeconds, rounds, profileDirectory, afterRounds }: Timing,
): Promise<readonly SideRun[]> {
  const runs: SideRun[] = []
  await pinTo(pinned.cores.load)
  try {
    await pinned.clearFor(load)
    for (const side of sides) {
      if (side === 'floor' && !load.hasFloor) continue
      const { servers, topic, isNew } = await pinned.use(side, load)
      const clients = await load.connect(await createTarget(side, servers, topic, load))
      const run = { side, servers, clients, samples: [], warmUpSeconds: 0 }
      runs.push(run)
      await warmUp(run, warmUpSeconds * load.nodeCount, isNew)
    }
    // The kernel would otherwise write the data of the warm-up during the rounds.
    await runOk('sync', ['-f', pinned.directory], { timeoutMs: syncTimeoutMs })
    for (let round = 0; round < rounds; round++) {
      const first = round % runs.length
      for (const run of [...runs.slice(first), ...runs.slice(0, first)]) {
        await untilIdle(pinned.pids)
        run.samples.push(await runRound(run, seconds))
      }
    }
    if (profileDirectory !== undefined)
      for (const run of runs)
        await saveProfiles(
          run,
          Math.max(profileSecondsMin, Math.ceil(seconds)),
          profileDirectory,
          load,
        )
    for (const run of runs) await afterRounds?.(run, duration => runRound(run, duration))
    return runs
  } finally {
    for (const { wire } of runs.flatMap(({ clients }) => clients)) wire.close()
    await pinTo(pinned.cores.all)
  }
}
