import { setTimeout as sleep } from 'node:timers/promises'
import type { ResponseStatus } from '@trimaran/admin/client'
import { alterConfigs, topicResource } from '@trimaran/admin/configs'
import { createTopics } from '@trimaran/admin/topics'
import { formatKafkaError, withClient } from '@trimaran/client'
import { until } from '@trimaran/local-cluster/processes/wait-until'
import { CliError, formatCount } from '@trimaran/common/tool'
import type {
  LabAction,
  LabControls,
  LabState,
  LessonState,
  LoadSettings,
  DeliveryCounts,
} from '@trimaran/console/lab'
import type { PartitionStatus } from '@trimaran/server'
import { isFault, type Action, type Fault } from '../faults.ts'
import { Nemesis } from '../nemesis.ts'
import { LocalTarget } from '../targets/local-target.ts'
import type { TemporaryCluster } from '../targets/temporary-cluster.ts'
import { lessons, type LessonContext, type Lesson, type Step } from './lessons.ts'
import { OrderWorkload, partitions, topic } from './orders.ts'

export const labNodes = 3

/**
 * The broker configs of the lab. The short imbalance check interval lets the user watch leadership
 * return to the preferred leaders.
 */
export const labSettings = {
  'test.faults': 'true',
  // An isolated leader keeps acknowledging acks=1 writes until its session expires, as in Kafka,
  // which the lessons demonstrate. Killed nodes still fail over at once.
  'acks.one.wait.for.followers': 'false',
  'silence.detection.enable': 'false',
  'disconnect.detection.enable': 'true',
  'broker.session.timeout.ms': '3000',
  'leader.imbalance.check.interval.seconds': '30',
  'offsets.topic.num.partitions': '3',
  // The lab's data is deleted when it stops, and none of its faults cuts the power.
  'log.flush.interval.messages': '9223372036854775807',
}

/** Retention prevents an unattended lab from filling the disk. */
const topicSettings = {
  'min.insync.replicas': '2',
  'unclean.leader.election.enable': 'false',
  'segment.bytes': String(8 * 1024 * 1024),
  'retention.bytes': String(32 * 1024 * 1024),
}

const pollIntervalMs = 250
/** How long a lesson step lets the workload run, so that its effect becomes visible. */
const workloadRunMs = 2000
/** A node reports quorum loss after it has had no leader for up to this long. */
const quorumLossReportMs = 3000
const stepTimeoutMs = 60_000

export interface LabOptions {
  /** The workload's initial rate and acks. */
  readonly loadSettings: LoadSettings
  /** Called just before each fault is injected or reverted. */
  readonly onAction: (action: Action, node: number) => void
}

interface LessonRun {
  readonly lesson: Lesson
  readonly context: LessonContext
  readonly steps: readonly Step[]
  readonly sinceMs: number
  readonly before: DeliveryCounts
  step: number
  result: string | null
}

/**
 * Implements `trimaran lab`: a temporary cluster under load, in which the user injects faults and
 * follows guided lessons from the web console.
 */
export class Lab implements LabControls {
  readonly #cluster: TemporaryCluster
  readonly #nemesis: Nemesis
  readonly #orders: OrderWorkload
  readonly #initialLoadSettings: LoadSettings
  #partitions: readonly PartitionStatus[] = []
  #hasController = true
  #lessonRun: LessonRun | null = null
  #busyWith: string | null = null
  #failure: string | null = null
  #isClosed = false

  constructor(cluster: TemporaryCluster, options: LabOptions) {
    this.#cluster = cluster
    this.#initialLoadSettings = options.loadSettings
    this.#nemesis = new Nemesis(
      new LocalTarget(cluster.processes, [topic], cluster.network),
      options.onAction,
    )
    this.#orders = new OrderWorkload(
      cluster.bootstrapServers,
      options.loadSettings,
      () => this.#partitions,
    )
  }

  async open(): Promise<void> {
    const newTopic = {
      name: topic,
      partitions,
      replicationFactor: labNodes,
      configs: Object.entries(topicSettings),
    }
    requireSuccess(
      await withClient(this.#clientOptions, client => createTopics(client, [newTopic])),
    )
    this.#orders.start()
    void this.#pollPartitions()
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#orders.close()
  }

  get state(): LabState {
    // In the console's JSON, `can` lists the available actions, `pace` has the load settings, and
    // `tally` has the delivery counts.
    const nodes = this.#nemesis.nodes.map(id => {
      const faults = this.#nemesis.activeFaults.get(id) ?? new Set<Fault>()
      return { id, faults: [...faults], can: actionsFor(faults) }
    })
    return {
      topic,
      nodes,
      pace: this.#orders.loadSettings,
      tally: this.#orders.counts,
      lessons: lessons.map(({ title }) => title),
      lesson: this.#lessonRun === null ? null : toLessonState(this.#lessonRun),
      busyWith: this.#busyWith,
      failure: this.#failure,
    }
  }

  runAction(action: LabAction, node: number): void {
    const availableActions = this.state.nodes.find(({ id }) => id === node)?.can
    if (availableActions === undefined) throw new CliError(`The lab has no node ${node}.`)
    if (!availableActions.includes(action))
      throw new CliError(
        `Cannot apply ${action} to node ${node} in its current state. Available actions: ${availableActions.join(', ')}.`,
      )
    this.#runExclusive(`${action} node ${node}`, () => {
      // A manual fault cancels the lesson, whose steps assume that only their own faults are
      // active.
      this.#lessonRun = null
      return this.#applyAction(action, node)
    })
  }

  setLoad(settings: LoadSettings): void {
    this.#orders.loadSettings = settings
  }

  beginLesson(number: number): void {
    const lesson = lessons[number - 1]
    if (lesson === undefined)
      throw new CliError(
        `There is no lesson ${number}. Choose a lesson from 1 to ${lessons.length}.`,
      )
    this.#runExclusive('preparing the cluster', async () => {
      this.#lessonRun = null
      await this.#recover()
      if (this.#orders.loadSettings.recordsPerSecond === 0)
        this.setLoad({ ...this.#initialLoadSettings, acks: 'all' })
      const context = this.#contextFor(await this.#nemesis.leader(0))
      const steps = lesson.steps(context)
      this.#lessonRun = {
        lesson,
        context,
        steps,
        sinceMs: Date.now(),
        before: this.#orders.counts,
        step: 0,
        result: null,
      }
    })
  }

  nextStep(): void {
    const run = this.#lessonRun
    const step = run?.steps[run.step]
    if (run === null || step === undefined)
      throw new CliError('No lesson is in progress. Choose a lesson.')
    this.#runExclusive(step.button, async () => {
      await step.run(run.context)
      if (step === run.steps.at(-1)) run.result = await this.#finishLesson(run)
      run.step++
    })
  }

  revertFaults(): void {
    this.#runExclusive('reverting all faults', () => {
      this.#lessonRun = null
      return this.#recover()
    })
  }

  get #clientOptions(): { readonly bootstrapServer: string } {
    return { bootstrapServer: this.#cluster.bootstrapServers }
  }

  #runExclusive(description: string, work: () => Promise<void>): void {
    if (this.#busyWith !== null) throw new CliError(`The lab is still busy: ${this.#busyWith}.`)
    this.#busyWith = description
    this.#failure = null
    void work()
      .catch((error: Error) => (this.#failure = error.message))
      .finally(() => (this.#busyWith = null))
  }

  async #applyAction(action: Action, node: number): Promise<void> {
    if (isFault(action)) await this.#nemesis.inject(action, node)
    else if (action !== 'back-up') await this.#nemesis.revert(action, node)
  }

  async #recover(): Promise<void> {
    await this.#nemesis.revertAll()
    await this.#nemesis.healed()
    await this.#configure(topicSettings)
    this.setLoad({ ...this.#orders.loadSettings, acks: 'all' })
    await this.#until('the records are counted', this.#orders.auditBarrier())
  }

  async #finishLesson({ lesson, before }: LessonRun): Promise<string> {
    await this.#recover()
    const now = this.#orders.counts
    const [lost, duplicated] = [now.lost - before.lost, now.duplicated - before.duplicated]
    const acknowledged = formatCount(now.acknowledged - before.acknowledged, 'acknowledged record')
    const lossSummary = `${lost === 0 ? 'none' : lost} of ${acknowledged} ${lost <= 1 ? 'was' : 'were'} lost`
    return `In this lesson ${lossSummary}${duplicated === 0 ? '' : `, and ${duplicated} ${duplicated === 1 ? 'was' : 'were'} duplicated`}. ${lesson.conclusion}`
  }

  async #configure(settings: Readonly<Record<string, string>>): Promise<void> {
    requireSuccess(
      await withClient(this.#clientOptions, client =>
        alterConfigs(client, [topicResource(topic)], Object.entries(settings)),
      ),
    )
  }

  #contextFor(leader: number): LessonContext {
    const [first = 0, second = 0] = this.#nemesis.nodes.filter(id => id !== leader)
    const watchedPartition = (): PartitionStatus | undefined =>
      this.#partitions.find(({ partition }) => partition === 0)
    return {
      leader,
      followers: [first, second],
      applyAction: (action, node) => this.#applyAction(action, node),
      configure: settings => this.#configure(settings),
      setAcks: async acks => {
        this.setLoad({ ...this.#orders.loadSettings, acks })
        await sleep(pollIntervalMs)
      },
      untilLeaderIsNot: node =>
        this.#until(
          'partition 0 has a new leader',
          () => ![node, -1].includes(watchedPartition()?.leader ?? -1),
        ),
      untilOutOfSync: node =>
        this.#until(
          `node ${node} has left the ISR`,
          () => watchedPartition()?.isr.includes(node) === false,
        ),
      untilQuorumIsLost: async () => {
        await this.#until('there is no controller', () => !this.#hasController)
        await sleep(quorumLossReportMs)
      },
      letWorkloadRun: () => sleep(workloadRunMs),
    }
  }

  async #until(description: string, condition: () => boolean): Promise<void> {
    await until(description, () => condition() || this.#isClosed, stepTimeoutMs)
  }

  async #pollPartitions(): Promise<void> {
    for (let offset = -1; !this.#isClosed; await sleep(pollIntervalMs)) {
      const [newest] = await this.#cluster.processes.statuses()
      if (newest === undefined) continue
      this.#hasController = ['leader', 'follower'].includes(newest.quorum.role)
      if (newest.metadataOffset < offset) continue
      offset = newest.metadataOffset
      this.#partitions = newest.partitions.filter(each => each.topic === topic)
    }
  }
}

function requireSuccess(responses: readonly ResponseStatus[]): void {
  const failed = responses.find(({ errorCode }) => errorCode !== 0)
  if (failed !== undefined)
    throw new CliError(
      `Cannot configure topic ${topic}: ${formatKafkaError(failed.errorCode, failed.errorMessage)}`,
    )
}

function actionsFor(faults: ReadonlySet<Fault>): LabAction[] {
  const link = faults.has('cut') ? 'reconnect' : 'cut'
  // A node that starts inside a network partition would never become ready.
  if (faults.has('kill') || faults.has('stop')) return faults.has('cut') ? ['reconnect'] : ['start']
  if (faults.has('pause')) return ['kill', 'resume', link]
  const hasBadDisk = faults.has('slow-disk') || faults.has('fill-disk')
  return [
    'kill',
    'stop',
    'pause',
    link,
    ...(hasBadDisk ? (['repair-disk'] as const) : (['slow-disk', 'fill-disk'] as const)),
  ]
}

function toLessonState({ lesson, steps, step, sinceMs, result }: LessonRun): LessonState {
  return {
    number: lessons.indexOf(lesson) + 1,
    title: lesson.title,
    step: step + 1,
    steps: steps.length + 1,
    text: steps[step]?.text ?? result ?? '',
    button: steps[step]?.button ?? null,
    sinceMs,
  }
}
