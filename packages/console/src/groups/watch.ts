import { setTimeout as sleep } from 'node:timers/promises'
import { surveyGroups, type GroupSurvey } from '@trimaran/admin/group-survey'
import { NodeRound } from '@trimaran/admin/node-round'
import type { ClusterClient } from '@trimaran/client'
import type { Scope } from '../route.ts'
import { LagHistory } from './lag-history.ts'
import { UnreadAges } from './unread-ages.ts'

export interface GroupSnapshot extends GroupSurvey {
  readonly atMs: number
  readonly round: NodeRound
}

/**
 * These scale with the group count: a survey of 10,000 groups is cached for 5 s, and repeated for
 * the lag history every 30 s.
 */
const validMsPerGroup = 0.5
const pauseMsPerGroup = 3
const pauseMinMs = 3000

/** Group state kept between surveys. Each survey uses the requesting user's own client. */
export class GroupWatch {
  readonly history = new LagHistory()
  readonly #ages = new WeakMap<ClusterClient, UnreadAges>()
  readonly #snapshots = new Map<ClusterClient, Promise<GroupSnapshot>>()
  readonly #nowMs: () => number

  constructor(nowMs = Date.now) {
    this.#nowMs = nowMs
  }

  agesOf(client: ClusterClient): UnreadAges {
    const ages = this.#ages.get(client) ?? new UnreadAges()
    this.#ages.set(client, ages)
    return ages
  }

  snapshotAll(client: ClusterClient): Promise<GroupSnapshot> {
    const known = this.#snapshots.get(client)
    if (known !== undefined) return known
    const look = this.look(client)
    this.#snapshots.set(client, look)
    const drop = (): void => {
      if (this.#snapshots.get(client) === look) this.#snapshots.delete(client)
    }
    look.then(({ groups }) => {
      const validMs = Math.min(5000, groups.length * validMsPerGroup)
      return validMs < 50 ? drop() : void setTimeout(drop, validMs).unref()
    }, drop)
    return look
  }

  async look(client: ClusterClient, groupId?: string): Promise<GroupSnapshot> {
    const round = new NodeRound(client)
    const survey = await surveyGroups(round, groupId)
    const atMs = this.#nowMs()
    this.history.record(survey.groups, atMs)
    return { ...survey, atMs, round }
  }

  /** Clears the cached surveys, so that the next list reflects an action. */
  clearSnapshots(): void {
    this.#snapshots.clear()
  }
}

/** Samples lag in the background while no page is requesting groups. Pass it to `shared`. */
export function watchGroups({ client, signal }: Scope): GroupWatch {
  const watch = new GroupWatch()
  void (async () => {
    for (let groupCount = 0; !signal.aborted;) {
      const pauseMs = Math.max(pauseMinMs, groupCount * pauseMsPerGroup)
      try {
        await sleep(pauseMs, undefined, { signal, ref: false })
        groupCount = (await watch.snapshotAll(client)).groups.length
      } catch {
        // The history gets a gap. A user's own request hits the same error and reports it.
      }
    }
  })()
  return watch
}
