import type { NodeStatus } from '@trimaran/server'
import { count } from '@trimaran/common/tool'

export interface QuorumView {
  /** The id is −1 if no leader answers. */
  readonly leader: number
  readonly voters: readonly number[]
  readonly answering: readonly number[]
  /** This is true if a majority of the voters answers, and one of them leads. */
  readonly canDecide: boolean
}

/** Returns the quorum as the nodes that answer report it. A leader that does not answer itself does not count. */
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

/** Says what is wrong with the quorum and what does not work meanwhile. */
export function quorumFault(
  { voters, answering }: QuorumView,
  stateOf: (id: number) => string,
): string {
  const effect = 'No topic, config or leader can change.'
  const silent = voters.filter(id => !answering.includes(id))
  if (voters.length === 0 || answering.length * 2 > voters.length)
    return `NO CONTROLLER: the voters elect one. ${effect}`
  const why = silent.map(id => `node ${id} is ${stateOf(id)}`).join(', ')
  const verb = answering.length === 1 ? 'answers' : 'answer'
  return `NO QUORUM: ${answering.length} of ${count(voters.length, 'voter')} ${verb} (${why}). ${effect}`
}
