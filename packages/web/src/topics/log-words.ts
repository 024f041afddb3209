/** What the picture of a partition says in words. */
import { capitalize as capital, formatNodes as nodes } from '@trimaran/common/format'
import type { Picture } from '@trimaran/console/topics/partitions'
import { count, counted, roughly } from '../format.ts'

type Copy = Picture['copies'][number]

/** Returns the records of a copy that the leader does not have, and how many of them the copy knew as committed. */
export function doomedOf({
  replica,
  divergesAt: from,
}: Copy): { readonly from: number; readonly all: number; readonly committed: number } | null {
  if (replica === null || from === null) return null
  return {
    from,
    all: replica.logEndOffset - from,
    committed: Math.max(0, replica.highWatermark - from),
  }
}

export function roleOf(
  { leaderId, leaderEpoch, isr }: Picture,
  { nodeId, health, isSilent, ageMs, replica }: Copy,
): string {
  const sync = leaderId !== null && isr.includes(nodeId) ? 'in sync' : 'out of sync'
  if (isSilent)
    return ageMs === null
      ? health === 'down'
        ? 'down'
        : 'does not answer'
      : `silent for ${roughly(ageMs)}`
  if (nodeId === leaderId) return `leads, epoch ${leaderEpoch}`
  if (health === 'cutOff') return `cut off, ${sync}`
  if (replica?.role === 'leader') return 'believes it leads'
  return leaderId === null ? 'has no leader' : `follows, ${sync}`
}

function doomText(picture: Picture): string {
  return picture.copies
    .flatMap(copy => {
      const doomed = doomedOf(copy)
      if (doomed === null) return []
      // Only a leader knows the high watermark exactly.
      const uncommitted =
        copy.replica?.role === 'leader'
          ? 'None was acknowledged with acks=all.'
          : 'It knows none as committed.'
      const fate =
        doomed.committed > 0
          ? `${count(doomed.committed)} of them were committed, and are lost.`
          : uncommitted
      return `Node ${copy.nodeId} has ${counted(doomed.all, 'record')} that the leader has not. ${fate}`
    })
    .join(' ')
}

/** Returns the main fact, and what follows from it. */
export function sentencesOf(picture: Picture): readonly [fact: string, rest: string] {
  const { leaderId, isr, replicas, copies, state, minInSyncReplicas, lacks } = picture
  const doom = doomText(picture)
  if (leaderId === null)
    return [
      'No node leads.',
      'Nothing can be read or written until a replica with every committed record is back.',
    ]
  if (state.health === 'leaderSilent')
    return [
      `Node ${leaderId} leads, but does not answer.`,
      'Once the controller has fenced it, a replica that is in sync takes over.',
    ]
  const deaf = copies.find(
    ({ nodeId, replica, isSilent }) =>
      nodeId !== leaderId &&
      !isSilent &&
      replica?.role === 'leader' &&
      replica.leaderEpoch < picture.leaderEpoch,
  )
  if (deaf !== undefined)
    return [
      `Node ${leaderId} leads now, but node ${deaf.nodeId} has not heard of it.`,
      doom || 'It can commit nothing, since no replica follows it.',
    ]
  if (state.health === 'refusing') {
    const required = minInSyncReplicas === null ? 'more are' : `${minInSyncReplicas} are`
    return [
      `Node ${leaderId} refuses writes with acks=all.`,
      `${counted(isr.length, 'replica is', 'replicas are')} in sync and ${required} required, so the high watermark stands still. ${doom}`,
    ]
  }
  if (lacks.length > 0) {
    const ids = lacks.map(({ nodeId }) => nodeId)
    return [
      `${capital(nodes(ids))} ${ids.length === 1 ? 'is' : 'are'} out of sync.`,
      `A record is committed as soon as it is on ${nodes(isr)}. ${doom}`,
    ]
  }
  if (replicas.length === 1)
    return [
      `Node ${leaderId} has the only copy.`,
      'A record is committed as soon as it is written there.',
    ]
  return [
    `Node ${leaderId} leads, and all ${replicas.length} replicas are in sync.`,
    'A record is committed once each of them has it. Only then do consumers see it.',
  ]
}
