import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'
import type { LabAction, LabControls, LabState, LoadSettings } from '@trimaran/console/lab'
import type { FaultEvents } from '../fault-events.ts'
import type { Fault } from '../faults.ts'
import type { TemporaryCluster } from '../targets/temporary-cluster.ts'
import type { Statuses } from './claims.ts'
import { LabCluster, pollIntervalMs } from './lab-cluster.ts'
import { LessonRun } from './lesson-run.ts'
import { lessons } from './lessons.ts'
import { topic } from './orders.ts'

export { labNodes } from './lab-cluster.ts'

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

/** A lesson needs a load, so it uses this one if the user has stopped the producer. */
const lessonRecordsPerSecond = 60

/** Describes an action in progress, in the words of its button. The node follows. */
const progressTexts: Readonly<Record<LabAction, string>> = {
  kill: 'Killing',
  stop: 'Stopping',
  start: 'Starting',
  pause: 'Pausing',
  resume: 'Resuming',
  cut: 'Isolating',
  reconnect: 'Reconnecting',
  'slow-disk': 'Slowing the disk of',
  'fill-disk': 'Filling the disk of',
  'repair-disk': 'Repairing the disk of',
}

export interface LabOptions {
  /** The workload's initial rate and acks. */
  readonly loadSettings: LoadSettings
  /** Records each fault just before it is injected or reverted. */
  readonly faultEvents: FaultEvents
}

/**
 * Implements `trimaran lab`: a temporary cluster under load, in which the user injects faults and
 * follows guided lessons from the web console.
 */
export class Lab implements LabControls {
  readonly #cluster: LabCluster
  readonly #faultEvents: FaultEvents
  #lessonRun: LessonRun | null = null
  #interruption: string | null = null
  #busyWith: string | null = null
  #failure: string | null = null
  #restoreFailure: string | null = null

  constructor(cluster: TemporaryCluster, { loadSettings, faultEvents }: LabOptions) {
    this.#cluster = new LabCluster(cluster, loadSettings, faultEvents.add)
    this.#faultEvents = faultEvents
  }

  async open(): Promise<void> {
    await this.#cluster.open()
    void this.#watch()
  }

  close(): Promise<void> {
    return this.#cluster.close()
  }

  get state(): LabState {
    const { nemesis, orders } = this.#cluster
    // In the console's JSON, `can` lists the available actions, `pace` has the load settings, and
    // `tally` has the delivery counts.
    const nodes = nemesis.nodes.map(id => {
      const faults = nemesis.activeFaults.get(id) ?? new Set<Fault>()
      return { id, faults: [...faults], can: actionsFor(faults) }
    })
    return {
      topic,
      nodes,
      pace: orders.loadSettings,
      tally: orders.counts,
      lessons: lessons.map(({ title }) => title),
      lesson: this.#lessonRun?.state ?? null,
      interruption: this.#interruption,
      busyWith: this.#busyWith,
      failure: this.#failure ?? this.#restoreFailure,
    }
  }

  runAction(action: LabAction, node: number): void {
    const availableActions = this.state.nodes.find(({ id }) => id === node)?.can
    if (availableActions === undefined) throw new CliError(`The lab has no node ${node}.`)
    if (!availableActions.includes(action))
      throw new CliError(
        `Cannot apply ${action} to node ${node} in its current state. Available actions: ${availableActions.join(', ')}.`,
      )
    this.#runExclusive(`${progressTexts[action]} node ${node}`, async () => {
      // The fault may take away the quorum, so the settings are restored first.
      if (this.#interrupt(`you changed the state of node ${node}`))
        await this.#restoreSettings(await this.#cluster.sample())
      await this.#cluster.applyAction(action, node)
    })
  }

  setLoad(settings: LoadSettings): void {
    const { orders } = this.#cluster
    const changesAcks = settings.acks !== orders.loadSettings.acks
    // An operation in progress may be waiting for records, or be about to set acks itself.
    if (changesAcks || settings.recordsPerSecond === 0) this.#requireIdle()
    if (changesAcks) this.#interrupt('you changed the acks of the producer')
    orders.loadSettings = settings
  }

  beginLesson(number: number): void {
    const lesson = lessons[number - 1]
    if (lesson === undefined)
      throw new CliError(
        `There is no lesson ${number}. Choose a lesson from 1 to ${lessons.length}.`,
      )
    this.#runExclusive('Preparing the cluster', async () => {
      this.#closeLesson()
      this.#ensureLoad()
      this.#lessonRun = await LessonRun.begin(lesson, this.#cluster, this.#faultEvents)
    })
  }

  nextStep(): void {
    const run = this.#lessonRun
    const button = run?.state.button ?? null
    if (run === null || button === null)
      throw new CliError('No lesson is in progress. Choose a lesson.')
    this.#runExclusive(button, async () => {
      this.#ensureLoad()
      try {
        const contradiction = await run.confirmClaims()
        if (contradiction === null) await run.advance()
        else this.#interrupt(contradiction)
      } catch (error) {
        this.#interrupt('one of its steps failed')
        throw error
      }
    })
  }

  revertFaults(): void {
    this.#runExclusive('Clearing all faults', () => {
      this.#closeLesson()
      return this.#cluster.recover()
    })
  }

  #ensureLoad(): void {
    const { orders } = this.#cluster
    if (orders.loadSettings.recordsPerSecond === 0)
      orders.loadSettings = { ...orders.loadSettings, recordsPerSecond: lessonRecordsPerSecond }
  }

  #closeLesson(): void {
    this.#lessonRun = null
    this.#interruption = null
  }

  /**
   * Ends the lesson, whose steps assume that nothing else changes the cluster. Returns false if
   * none was in progress. The faults stay, because the user may want to continue from them.
   */
  #interrupt(reason: string): boolean {
    const lesson = this.#lessonRun?.state
    this.#lessonRun = null
    if (lesson === undefined || lesson.button === null) return false
    this.#interruption = `Lesson ${lesson.number} has ended, because ${reason}. The lab restores the topic’s settings as soon as there is a quorum, but leaves the faults in place. You can start the lesson again from the Lessons menu.`
    this.#cluster.setAcks('all')
    return true
  }

  #requireIdle(): void {
    if (this.#busyWith !== null) throw new CliError(`The lab is still busy: ${this.#busyWith}.`)
  }

  #runExclusive(description: string, work: () => Promise<void>): void {
    this.#requireIdle()
    this.#busyWith = description
    this.#failure = null
    void work()
      .catch((error: Error) => (this.#failure = error.message))
      .finally(() => {
        this.#busyWith = null
        // The operation may have restored the settings. Otherwise the next attempt reports again.
        this.#restoreFailure = null
      })
  }

  /** Checks the step that the user is reading, since any client can change the cluster. */
  async #watch(): Promise<void> {
    for (; !this.#cluster.isClosed; await sleep(pollIntervalMs)) {
      const statuses = await this.#cluster.sample()
      if (this.#busyWith !== null) continue
      const contradiction = this.#lessonRun?.findContradiction(statuses) ?? null
      if (contradiction !== null) this.#interrupt(contradiction)
      if (this.#lessonRun === null) void this.#restoreSettings(statuses)
    }
  }

  async #restoreSettings(statuses: Statuses): Promise<void> {
    try {
      if (await this.#cluster.restoreSettings(statuses)) this.#restoreFailure = null
    } catch (error) {
      this.#restoreFailure = `The lab could not restore the settings of topic ${topic}, and tries again: ${(error as Error).message}`
    }
  }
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
