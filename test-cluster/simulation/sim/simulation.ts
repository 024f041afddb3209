import { ClusterError } from '@trimaran/common'
import type { LogLevel, NodeId, Prng } from '@trimaran/common'
import { History } from 'trimaran/history'
import { checkHistory } from '../checkers/history-checks.ts'
import { checkNotFenced } from '../checkers/tolerated-faults.ts'
import { awaitElections } from './availability.ts'
import { ClientProgress } from './client-progress.ts'
import { NodeDisks } from './disk.ts'
import { ExpectedErrors } from './expected-errors.ts'
import { type Failure, LivenessError, toFailure } from './failure.ts'
import { Nemesis } from './faults.ts'
import type { FocusName } from './focus.ts'
import { endsWithLinkOutage, runLinkOutage } from './link-outages.ts'
import { livenessProblem, uncommittedProblem, watchReaders } from './liveness.ts'
import { CoveragePoints } from './coverage-points.ts'
import { waitedForMemory } from './small-budgets.ts'
import { runMaintenance } from './maintenance.ts'
import { SimNetwork } from './network.ts'
import { SimNode } from './node-host.ts'
import { Disaster } from './operators/disasters.ts'
import { wipeWithdrawnNodes, bootstrapCluster, buildNodeSpec } from './operators/bootstrap.ts'
import type { Stage } from './operators/stage.ts'
import { VoterChanges } from './operators/voter-changes.ts'
import { Oracle } from './oracle.ts'
import { type Decision, drawPlan } from './plan.ts'
import {
  calmNetwork,
  type FaultKind,
  type Streams,
  createRandomStreams,
  type Swarm,
} from './swarm.ts'
import { selectSwarm } from './swarm-selection.ts'
import { SimObjectStore } from './tiering/object-store.ts'
import { TierPhases } from './tiering/tier-phases.ts'
import { fieldsText, Trace } from './trace.ts'
import type { TrimName } from './trims.ts'
import { warmUp } from './warm-up.ts'
import { Workload } from './workload.ts'
import { Owner, World } from './world.ts'
import { gaveUpAtStop } from './volumes.ts'

export interface SimulationOptions {
  readonly seed: number
  readonly nodes: number
  /** Simulated seconds of faults, excluding recovery and final checks. */
  readonly seconds: number
  /** Enables or disables transactions. If omitted, the seed decides. */
  readonly transactions?: boolean | undefined
  /** Like `transactions`, for operator actions. */
  readonly operators?: boolean | undefined
  /** Like `transactions`, for consumer, share and streams groups. */
  readonly groups?: boolean | undefined
  /** Biases the seed toward one failure scenario. */
  readonly focus?: FocusName | undefined
  /** Overrides the fault plan generated from the seed. */
  readonly plan?: readonly Decision[]
  /** Parts of the seed's cluster that this run leaves out. */
  readonly trims?: readonly TrimName[]
  /**
   * Keeps the last trace lines, or also prints every line. Both enable stack traces, which is slow.
   */
  readonly trace?: 'keep' | 'print'
}

export interface Outcome {
  readonly seed: number
  readonly failure: Failure | null
  readonly simulatedMs: number
  /** The CPU time of this process while the seed ran. */
  readonly cpuMs: number
  readonly events: number
  readonly hash: number
  readonly faults: Record<FaultKind, number>
  readonly counts: Record<string, number>
  /** The hit count of each coverage point; see coverage-points.ts. */
  readonly marks: Readonly<Record<string, number>>
  /** Distinct states of leaders, as text. */
  readonly states: readonly string[]
  readonly plan: readonly Decision[]
  readonly trace: readonly string[]
}

/** Liveness: the cluster must recover within this time after the last fault. */
const recoveryMaxMs = 60_000
/**
 * This time is enough for twenty thousand records, even if a fetch returns only a few at a time.
 */
const finalReadsMaxMs = 120_000
/** Allows for a coordinator moving to its preferred leader, and for a lost request timing out. */
const lastMovesMs = 10_000
const traceLinesMax = 200
const restorePlanEveryUs = 700_000
const wipeEveryUs = 500_000
/** A simulated second has about a thousand events. A hundred times as many indicates a livelock. */
const eventsPerSecondMax = 100_000

const diskFailures: ReadonlySet<string> = new Set(['DISK_FAILED', 'DISK_FULL'])

/** Runs one seed, from the first start of its nodes to the last check. */
export class Simulation {
  readonly #options: SimulationOptions
  readonly #swarm: Swarm
  readonly #world: World
  readonly #network: SimNetwork
  readonly #store: SimObjectStore | undefined
  readonly #nodes: SimNode[] = []
  readonly #oracle: Oracle
  readonly #nemesis: Nemesis
  readonly #workload: Workload
  readonly #history = new History()
  readonly #marks = new CoveragePoints()
  readonly #plan: readonly Decision[]
  readonly #trace: Trace | null
  readonly #streams: Streams
  readonly #voterChanges: VoterChanges
  readonly #errors = new ExpectedErrors()
  #failure: unknown = null
  #isLooking = false
  #second = { number: 0, from: 0 }

  constructor(options: SimulationOptions) {
    this.#options = options
    const streams = createRandomStreams(options.seed)
    this.#swarm = selectSwarm(streams, options)
    this.#streams = streams
    this.#plan = options.plan ?? drawPlan(streams, this.#swarm, options.seconds)
    this.#trace = options.trace
      ? new Trace(traceLinesMax, options.trace === 'print' ? console.log : null)
      : null
    const world = new World(streams.eventOrder)
    this.#world = world
    this.#network = new SimNetwork({
      world,
      random: streams.network,
      profile: this.#swarm.network,
      watch: {
        sending: (from, to, message) => {
          this.#marks.sent(message)
          this.#oracle.quorum.sending(from, to, message)
        },
        delivered: (from, to, message) => this.#oracle.quorum.delivered(from, to, message),
        partDelivered: (from, to) => this.#oracle.quorum.partDelivered(from, to),
        slowRecordsArrived: () => this.#marks.hit('link: records took longer than a fetch waits'),
      },
    })
    this.#voterChanges = new VoterChanges(world, this.#nodes, this.#swarm.operators !== null)
    const watch = {
      mark: (name: string) => this.#marks.hit(name),
      deciding: () => {
        const node = this.#nodes[world.current.id - 1]
        if (node !== undefined) this.#nemesis.deciding(node)
      },
      trace: this.#trace && ((what: string) => this.#note(world.current.id, what)),
    }
    const { groups: rules, tiering: profile } = this.#swarm
    this.#store = profile && new SimObjectStore({ ...watch, world, random: streams.store, profile })
    this.#oracle = new Oracle({
      world,
      nodes: this.#nodes,
      network: this.#network,
      swarm: this.#swarm,
      transactions: this.#swarm.transactions && watch,
      tier: this.#store && { ...watch, store: this.#store },
      groups: rules && { ...watch, rules, nowMs: () => world.nowMs },
    })
    const { machines } = streams
    for (let id = 1; id <= this.#swarm.nodeCount; id++) this.#addNode(id, machines.fork(id))
    this.#nemesis = new Nemesis({
      world,
      plan: this.#plan,
      swarm: this.#swarm,
      network: this.#network,
      store: this.#store,
      nodes: this.#nodes,
      image: () => this.#oracle.metadata.latest,
      diskFails: victim => this.#diskFails(victim),
      machineLostPower: () => this.#oracle.checkLastCopies('P31'),
      areVotersChanging: () => this.#voterChanges.isUnderWay,
      trace: what => this.#note(0, `! ${what}`),
      mark: what => this.#marks.hit(what),
      erasePrefix: (...prefix) => this.#oracle.logs.erasePrefix(...prefix),
      rotten: (nodeId, topicId, partition) =>
        this.#oracle.logs.mirror(nodeId, topicId, partition)?.rots(),
    })
    this.#workload = this.#newWorkload(streams)
  }

  #newWorkload(streams: Streams): Workload {
    const [profile, checker] = [this.#swarm.transactions, this.#oracle.transactions]
    const [groups, ofGroups] = [this.#swarm.groups, this.#oracle.groups]
    return new Workload(
      {
        world: this.#world,
        network: this.#network,
        nodes: new Map(this.#nodes.slice(0, this.#swarm.brokerCount).map(node => [node.id, node])),
        voterChanges: this.#voterChanges,
        apiVersions: new Map(),
        history: this.#history,
        oracle: this.#oracle.clients,
        voterAdditionRequested: nodeId => this.#oracle.quorum.addVoterRequested(nodeId),
        progress: new ClientProgress(
          this.#history,
          (...id) => this.#oracle.logs.log(...id)?.values ?? [],
        ),
        marks: this.#marks,
        isDraining: false,
        pauseFactor: 1,
        fail: error => this.#fail(error),
      },
      this.#swarm,
      streams.clients,
      profile && checker && { profile, checker, random: streams.transactionClients },
      groups && ofGroups && { profile: groups, checker: ofGroups, random: streams.groupClients },
    )
  }

  /**
   * Never rejects. Uses a new event loop iteration, because microtasks cannot be drained from
   * within a microtask.
   */
  run(): Promise<Outcome> {
    return new Promise(resolve => {
      setImmediate(() => {
        const before = process.cpuUsage()
        const { stackTraceLimit } = Error
        if (this.#trace === null) Error.stackTraceLimit = 0
        const onRejection = (error: unknown): void => this.#fail(error)
        process.on('unhandledRejection', onRejection)
        try {
          this.#phases()
        } catch (error) {
          this.#fail(error)
        } finally {
          // Running nodes must not leak into the next seed.
          for (const node of this.#nodes) node.node?.halt()
          process.off('unhandledRejection', onRejection)
          Error.stackTraceLimit = stackTraceLimit
        }
        const { user, system } = process.cpuUsage(before)
        resolve(this.#outcome((user + system) / 1000))
      })
    })
  }

  #phases(): void {
    const { seconds } = this.#options
    const { operators } = this.#swarm
    const stage = this.#stage()
    this.#every(wipeEveryUs, () => this.#check(() => wipeWithdrawnNodes(stage)))
    const tier = this.#store && new TierPhases(stage, this.#store, this.#streams.tiering)
    if (tier) this.#every(restorePlanEveryUs, () => void tier.checkRestorePlan())
    bootstrapCluster(stage)
    warmUp(stage, this.#workload, () => this.#world.nowMs)
    this.#note(0, '== faults')
    const { logDirs } = this.#oracle
    logDirs?.setFaultsActive(true)
    this.#nemesis.start()
    if (this.#swarm.hasMaintenance)
      runMaintenance(stage, this.#world, this.#streams.maintenance, seconds * 1000)
    else this.#runFor(seconds * 1000)
    this.#note(0, '== heal')
    this.#network.profile = { ...calmNetwork, bytesPerMs: this.#swarm.network.bytesPerMs }
    this.#nemesis.heal(() => awaitElections(stage))
    this.#workload.ease(0)
    const { badDisks } = this.#nemesis
    const missingFailover = () => badDisks.missingFailover() ?? logDirs?.missingFailover() ?? null
    this.#runUntil('P25: failover', recoveryMaxMs, () => !missingFailover(), missingFailover)
    logDirs?.setFaultsActive(false)
    this.#nemesis.repairDisks()
    this.#recover()
    if (endsWithLinkOutage(this.#swarm)) {
      runLinkOutage(stage, this.#network, this.#streams.pauses)
      this.#recover()
    }
    const endOf = (topicId: string, partition: number): number =>
      this.#oracle.logs.log(topicId, partition)?.end ?? 0
    const stuck = watchReaders(this.#workload, endOf)
    this.#runUntil('consumer progress', recoveryMaxMs, () => stuck() === null, stuck)
    this.#note(0, '== drain')
    this.#workload.drain()
    const busy = (): string => `busy: ${this.#workload.busy.join(', ')}`
    this.#runUntil('drain', recoveryMaxMs, () => this.#workload.isIdle, busy)
    this.#endTransactions()
    this.#settleGroups()
    const moving = logDirs?.unfinishedMove
    if (moving) this.#runUntil('S3: move completion', recoveryMaxMs, () => !moving(), moving)
    const pending = () => (this.#swarm.keepsAcksOne ? uncommittedProblem(this.#nodes) : null)
    this.#runUntil('P29: commit', recoveryMaxMs, () => !pending(), pending)
    this.#note(0, '== final reads')
    // An abandoned batch may still be committed later, so check the history before any further
    // event.
    this.#finish('final reads', finalReadsMaxMs, this.#workload.readAll(endOf))
    this.#oracle.atEnd()
    checkHistory(this.#history, this.#oracle.logs)
    if (!this.#oracle.isBeyondBudget) this.#oracle.journal.atEnd(this.#history.assignments)
    badDisks.endReadErrors()
    tier?.finish(this.#workload)
    if (!operators?.disaster) return
    this.#note(0, '== disaster')
    new Disaster(stage, this.#workload.newWitness(), this.#streams.disaster).run(operators.disaster)
  }

  /** P16 and W1: the cluster recovers, and clients that faults have blocked so far succeed. */
  #recover(): void {
    const healedAtMs = this.#world.nowMs
    const unhealthy = () =>
      livenessProblem(this.#nodes, this.#oracle.metadata.latest, this.#workload)
    const waitFor = (phase: string, problem: () => string | null): void => {
      const isDone = (): boolean => {
        this.#workload.ease(this.#world.nowMs - healedAtMs)
        return problem() === null
      }
      this.#runUntil(phase, recoveryMaxMs, isDone, problem)
    }
    waitFor('recovery', unhealthy)
    waitFor('W1: client progress', () => this.#workload.progressProblem() ?? unhealthy())
  }

  #stage(): Stage {
    return {
      swarm: this.#swarm,
      nodes: this.#nodes,
      oracle: this.#oracle,
      survivor: null,
      trace: what => this.#note(0, `! ${what}`),
      mark: what => this.#marks.hit(what),
      runFor: forMs => this.#runFor(forMs),
      runUntil: (...args) => this.#runUntil(...args),
      finish: (...args) => this.#finish(...args),
      stop: node => {
        this.#note(0, `! stop ${node.id}`)
        node.stop(() => {})
        this.#runUntil(`shutdown of node ${node.id}`, recoveryMaxMs, () => !node.isUp)
      },
    }
  }

  /** Runs until a client's task completes, and not one event longer. */
  #finish<T>(phase: string, withinMs: number, task: Promise<T>): T {
    const results: T[] = []
    task.then(
      result => results.push(result),
      (error: unknown) => this.#fail(error),
    )
    this.#runUntil(phase, withinMs, () => results.length > 0, undefined, 1)
    return results[0] as T
  }

  /** V8: transactions that clients left open must time out. */
  #endTransactions(): void {
    if (this.#swarm.transactions === null) return
    const { timeoutMs, sweepMs } = this.#swarm.transactions
    const open = (): string | null => this.#oracle.transactions?.unfinished() ?? null
    this.#runUntil(
      'V8: transaction completion',
      timeoutMs + sweepMs + lastMovesMs,
      () => open() === null,
      open,
    )
  }

  /**
   * G6, G7, Q5: the groups stabilize and process every record. They must then pick up a new
   * partition without any other trigger.
   */
  #settleGroups(): void {
    const { groups } = this.#workload
    if (groups === null) return
    const missing = (): string | null => groups.unsettled()
    const settle = (): void =>
      this.#runUntil('group stabilization', finalReadsMaxMs, () => missing() === null, missing, 64)
    settle()
    const { admin, topics } = this.#workload
    this.#finish('a new partition', recoveryMaxMs, admin.addPartition(topics[0] ?? ''))
    settle()
    groups.stop()
    this.#runUntil('group shutdown', recoveryMaxMs, () => groups.isIdle)
  }

  #addNode(id: NodeId, random: Prng): void {
    const world = this.#world
    const owner = new Owner(id)
    const { wallSkewMaxMs, properties, disk } = this.#swarm
    const node = new SimNode({
      spec: {
        nodeId: id,
        ...buildNodeSpec(this.#swarm, id),
        machine: this.#swarm.machines?.[id - 1],
        properties,
        budgets: this.#swarm.budgets,
        threads: this.#swarm.threads,
        objectStore: this.#store,
        snapshotLoadSlices: this.#swarm.snapshotLoadSlices,
        stepsPerSlice: this.#swarm.stepsPerSlice,
        wallSkewMs: random.between(0, wallSkewMaxMs),
        segmentBytesMax: this.#swarm.compaction?.segmentBytesMax,
        turnUs: this.#swarm.compaction?.turnUs ?? 0,
      },
      world,
      owner,
      network: this.#network,
      disks: new NodeDisks({
        world,
        owner,
        random: random.fork(1),
        profile: disk,
        count: this.#swarm.logDirs?.counts[id - 1],
        ignoresCase: this.#swarm.operators?.ignoresCase === true,
        watch: {
          writing: write => {
            this.#oracle.quorum.writing(id, write)
            this.#oracle.journal.writing(id, write)
          },
          durable: write => this.#oracle.quorum.durable(id, write),
        },
      }),
      random: random.fork(2),
      watch: {
        started: started => this.#oracle.started(started),
        stopped: stopped => this.#oracle.stopped(stopped),
        storeReplaced: replaced => this.#oracle.storeReplaced(replaced),
        log: (from, level, phrase, fields) => this.#log(from, level, phrase, fields),
        waitedForMemory: () => this.#marks.hit(waitedForMemory),
        failed: error => this.#fail(error),
        halted: (from, error) => {
          const isExpected = error instanceof ClusterError && diskFailures.has(error.code)
          if (!(isExpected && from.hasFailingDisk) && !gaveUpAtStop(from, error))
            return this.#fail(error)
          // A halted node cannot be checked any more.
          this.#oracle.stopped(from)
          this.#nemesis.diskStoppedNode(from)
        },
      },
    })
    node.journal.subscribe(event => this.#check(() => this.#oracle.onEvent(id, event)))
    if (this.#swarm.keepsBrokers)
      node.journal.subscribe(event => this.#check(() => checkNotFenced(event)))
    this.#nodes.push(node)
  }

  #log(
    node: SimNode,
    level: LogLevel,
    phrase: string,
    fields: Readonly<Record<string, unknown>>,
  ): void {
    this.#world.note(phrase.length)
    this.#marks.logged(node.id, phrase, fields)
    this.#oracle.clients.leases.logged(node.id, phrase)
    this.#oracle.groups?.logged(node.id, phrase, fields)
    if (phrase === 'segment compacted') {
      this.#oracle.compacted(node.id, String(fields['directory']))
    }
    if (phrase === 'partition continues without its missing records') this.#oracle.skips(fields)
    if (phrase === 'group coordinator loaded') {
      this.#oracle.offsetsLoaded(node.id, Number(fields['partition']))
    }
    if (phrase === 'transaction coordinator loaded') {
      this.#check(() => this.#oracle.transactionsLoaded(node.id, Number(fields['partition'])))
    }
    if (this.#trace !== null && level !== 'trace') {
      this.#note(node.id, `${level.padEnd(5)} ${phrase} ${fieldsText(fields)}`)
    }
    // No injected fault excuses an internal error.
    if (fields['internalError'] === true) return this.#fail(fields['err'])
    if (level !== 'error' && level !== 'fatal') return
    const failure = this.#errors.judge(node, phrase, fields, this.#oracle)
    if (failure !== null) this.#fail(failure)
  }

  #note(nodeId: NodeId, what: string): void {
    this.#trace?.add(this.#world.nowMs, this.#world.events, nodeId, what)
  }

  #fail(error: unknown): void {
    this.#failure ??= error ?? new Error('a failure without an error')
  }

  #every(periodUs: number, run: () => void): void {
    this.#world.after(periodUs, this.#world.outside, () => {
      run()
      this.#every(periodUs, run)
    })
  }

  #runFor(forMs: number): void {
    const untilUs = this.#world.nowUs + forMs * 1000
    while (this.#step(untilUs));
  }

  #runUntil(
    phase: string,
    withinMs: number,
    isDone: () => boolean,
    picture: () => string | null = () => null,
    stepsPerLook = 16,
  ): void {
    const untilUs = this.#world.nowUs + withinMs * 1000
    for (let steps = 0; ; steps++) {
      // Evaluating the condition after every event would cost more than the event itself.
      if (steps % stepsPerLook === 0 && isDone()) return
      if (!this.#step(untilUs)) {
        const links = this.#network.picture()
        throw new LivenessError(
          `${phase} timed out after ${withinMs} ms: ${picture() ?? ''}\n${links}`,
        )
      }
    }
  }

  #step(untilUs: number): boolean {
    const isMore = this.#world.step(untilUs)
    const second = Math.floor(this.#world.nowUs / 1_000_000)
    if (second !== this.#second.number) this.#second = { number: second, from: this.#world.events }
    if (this.#world.events - this.#second.from > eventsPerSecondMax) {
      throw new LivenessError(`more than ${eventsPerSecondMax} events in a second`)
    }
    if (this.#failure === null) this.#look(this.#world.current.id)
    if (this.#failure !== null) throw this.#failure
    return isMore
  }

  /** Runs the checkers with disk faults suspended, so that they can see what is stored. */
  #look(nodeId: NodeId): void {
    const disks = this.#nodes[nodeId - 1]?.disks
    this.#isLooking = true
    try {
      // Checkers read logs synchronously, which the node itself must not do.
      disks?.offEventLoop(() => this.#oracle.afterEvent(nodeId))
    } finally {
      this.#isLooking = false
    }
  }

  /**
   * Called before a fatal disk error, as the last chance to check what the node did in this event.
   */
  #diskFails(victim: SimNode): boolean {
    if (this.#isLooking) return false
    this.#check(() => this.#look(victim.id))
    return true
  }

  /** Runs a check from inside production code, without letting its exception propagate there. */
  #check(check: () => void): void {
    try {
      if (this.#failure === null) check()
    } catch (error) {
      this.#fail(error)
    }
  }

  #outcome(cpuMs: number): Outcome {
    const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0)
    const { producers, consumers, members, admin } = this.#workload
    return {
      seed: this.#options.seed,
      failure: this.#failure === null ? null : toFailure(this.#failure),
      simulatedMs: this.#world.nowMs,
      cpuMs,
      events: this.#world.events,
      hash: this.#world.hash,
      faults: this.#nemesis.counts,
      counts: {
        ackedBatches: sum(producers.map(({ acked }) => acked.batches)),
        ackedRecords: sum(producers.map(({ acked }) => acked.records)),
        unknownBatches: sum(producers.map(({ unknown }) => unknown)),
        recordsRead: sum(consumers.map(({ reader }) => reader.records)),
        recordsReadByGroup: sum(members.map(({ records }) => records)),
        generations: sum(members.map(({ generations }) => generations)),
        offsetCommits: sum(members.map(({ commits }) => commits)),
        ...admin.counts,
        ...this.#oracle.transactions?.counts,
        ...this.#oracle.groups?.counts,
        deletions: this.#marks.counts['deleteRecords: done'] ?? 0,
        batchesRetained: this.#oracle.logs.starts.retained,
        ...this.#oracle.counts,
        ...this.#network.counts,
      },
      marks: {
        ...this.#marks.counts,
        ...this.#oracle.coveragePoints,
        'reassignment: cancelled': admin.counts.reassignmentsCancelled,
        'acks=1: replaced leader truncated': this.#swarm.keepsAcksOne
          ? this.#oracle.logs.truncations
          : 0,
      },
      states: [...this.#oracle.states],
      plan: this.#plan,
      trace: this.#trace?.last ?? [],
    }
  }
}
