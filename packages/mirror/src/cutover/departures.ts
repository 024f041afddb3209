/**
 * Waits for the members of stopped applications. Kafka Streams, static members and killed
 * processes do not leave their groups, and stay until their sessions time out.
 */
import { toPartitionName } from '@trimaran/client/partition-name'
import { sleepFor } from '@trimaran/common'
import { formatCount } from '@trimaran/common/tool'
import type { ClusterLogs } from '../cluster-logs.ts'
import type { MirrorEvent } from '../context.ts'
import { listNames, rejectIfAny } from '../rejection.ts'
import { Cutover } from './cutover.ts'
import { findGroups, type Group } from './group-offsets.ts'

/** Exceeds the default session timeout of every group protocol, which is 45 s. */
const defaultTimeoutMs = 50_000
const pollIntervalMs = 1000

export interface DepartureOptions {
  readonly timeoutMs?: number | undefined
  /** Runs before each poll, and may end the wait by throwing. */
  readonly check?: (() => Promise<void> | undefined) | undefined
}

function describeMembers({ groupId, members }: Group, side: string): string {
  const clients = [...new Set(members.map(each => `${each.clientId} at ${each.host}`))]
  const list = clients.length === 0 ? '' : ` (${listNames(clients)})`
  return `The group "${groupId}" has members on the ${side}${list}.`
}

/** No API reports heartbeats, so only a commit or a new member proves that a group is running. */
function isRunning(before: Group, now: Group): boolean {
  const known = new Set(before.members.map(each => each.memberId))
  const offsetsOf = ({ offsets }: Group) =>
    offsets.map(each => `${toPartitionName(each)} ${each.offset}`).join()
  return now.members.some(each => !known.has(each.memberId)) || offsetsOf(before) !== offsetsOf(now)
}

/** @throws Rejection as soon as one of these groups shows activity, or after the timeout */
export async function awaitDepartures(
  cutover: Cutover,
  from: ClusterLogs,
  groups: readonly Group[],
  { timeoutMs = defaultTimeoutMs, check }: DepartureOptions,
): Promise<void> {
  const { clock, onEvent } = cutover.context
  const deadlineMs = clock.monotonicMs() + timeoutMs
  const initial = new Map(groups.map(each => [each.groupId, each]))
  const describe = (list: readonly Group[]) => list.map(each => describeMembers(each, from.side))
  // An operator who sees a running consumer here can stop it without repeating the command.
  const message = `${listNames(describe(groups), ' ')} Waiting for their sessions to time out. Stop any that are still running.`
  onEvent({ kind: 'info', message })
  // The progress of each poll would replace the countdown.
  const omitProgress = (event: MirrorEvent): void => {
    if (event.kind !== 'progress') onEvent(event)
  }
  const polling = new Cutover({ ...cutover.context, onEvent: omitProgress }, cutover.topics)
  for (let waiting = groups; waiting.length > 0;) {
    const remainingMs = deadlineMs - clock.monotonicMs()
    if (remainingMs <= 0)
      rejectIfAny(
        describe(waiting),
        'Stop them. If they have stopped, run the command again once their session.timeout.ms has passed.',
      )
    const ids = waiting.map(each => each.groupId)
    cutover.progress(
      `Waiting up to ${Math.ceil(remainingMs / 1000)} s for the members of ${formatCount(ids.length, 'group')} to leave: ${listNames(ids)}`,
    )
    await sleepFor(clock, Math.min(remainingMs, pollIntervalMs))
    await check?.()
    const current = await findGroups(polling, from, { only: new Set(ids) })
    waiting = current.filter(each => each.hasMembers)
    const running = waiting.filter(each => isRunning(initial.get(each.groupId)!, each))
    rejectIfAny(
      describe(running),
      'They have joined or committed during the wait. Stop them, and run the command again.',
    )
  }
}
