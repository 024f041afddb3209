/**
 * The state of the metadata quorum in `trimaran cluster status`. The field names are those of its
 * `--json` output.
 */
import type { NodeStatus } from '@trimaran/server'
import { formatCount } from '@trimaran/common/tool'

export interface QuorumView {
  /** −1 if no leader responded. */
  readonly leader: number
  readonly voters: readonly number[]
  /** The voters that responded. */
  readonly answering: readonly number[]
  /** True if the quorum is available: a majority of the voters responded, including the leader. */
  readonly canDecide: boolean
}

/**
 * Returns the quorum state reported by the responding nodes. An unresponsive leader counts as no
 * leader.
 */
export function quorumView(
  nodes: readonly { readonly id: number }[],
  statuses: readonly Pick<NodeStatus, 'nodeId' | 'quorum'>[],
): QuorumView {
  const newest = statuses.toSorted((a, b) => b.quorum.epoch - a.quorum.epoch)[0]
  const voters = newest?.quorum.voters ?? nodes.map(({ id }) => id)
  const answering = voters.filter(id => statuses.some(({ nodeId }) => nodeId === id))
  const leader = statuses.find(
    ({ quorum }) => quorum.role === 'leader' && quorum.epoch === newest?.quorum.epoch,
  )
  return {
    leader: leader?.nodeId ?? -1,
    voters,
    answering,
    canDecide: leader !== undefined && answering.length * 2 > voters.length,
  }
}

/** Describes why the quorum is unavailable, and the consequences. */
export function describeUnavailableQuorum(
  { voters, answering }: QuorumView,
  stateOf: (id: number) => string,
): string {
  const effect = 'Topics, configs and leaders cannot be changed.'
  const unresponsive = voters.filter(id => !answering.includes(id))
  if (voters.length === 0 || answering.length * 2 > voters.length)
    return `NO CONTROLLER: an election is in progress. ${effect}`
  const details = unresponsive.map(id => `node ${id} is ${stateOf(id)}`).join(', ')
  const verb = answering.length === 1 ? 'is responding' : 'are responding'
  return `NO QUORUM: ${answering.length} of ${formatCount(voters.length, 'voter')} ${verb} (${details}). ${effect}`
}
