/** Assigns node roles and bootstraps the cluster. */
import { must, type NodeId } from '@trimaran/common'
import type { NodeSpec, SimNode } from '../node-host.ts'
import type { Swarm } from '../swarm.ts'
import type { Stage } from './stage.ts'

const bootstrapTimeoutMs = 30_000
const ageMs = 86_400_000

/**
 * Returns the intended voters, starting with the bootstrap voter. Dedicated controllers come before
 * brokers.
 */
export function votersOf({ nodeCount, brokerCount, voterCount }: Swarm): NodeId[] {
  const ids = Array.from({ length: nodeCount }, (_, at) => at + 1)
  return [...ids.slice(brokerCount), ...ids.slice(0, brokerCount)].slice(0, voterCount)
}

export function buildNodeSpec(
  swarm: Swarm,
  id: NodeId,
): Pick<NodeSpec, 'roles' | 'voters' | 'bootstrapDelayMs'> {
  const voters = votersOf(swarm)
  const broker = id <= swarm.brokerCount
  const isTogether = (swarm.operators?.bootstrapMode ?? 'together') === 'together'
  return {
    roles: { broker, controller: !broker || swarm.hasVoterChanges || voters.includes(id) },
    voters: isTogether ? voters : voters.slice(0, 1),
    // 500 ms is the production delay.
    bootstrapDelayMs: swarm.operators === null ? 0 : 500,
  }
}

/**
 * Histories are ordered by wall clock time, so backdate the original by more than any clock skew.
 */
function startAsBootstrapVoter(node: SimNode): void {
  node.jumpWallClock(-ageMs)
  node.start()
  node.jumpWallClock(ageMs)
}

/** Starts all nodes for the first time. */
export function bootstrapCluster(stage: Stage): void {
  const { nodes, swarm } = stage
  const { bootstrapMode = 'together', lateMs = 0 } = swarm.operators ?? {}
  const voters = votersOf(swarm)
  const bootstrapVoter = must(nodes[(voters[0] ?? 0) - 1], 'a voter is a node')
  const others = nodes.filter(node => node !== bootstrapVoter)
  const start = (node: SimNode): void =>
    bootstrapMode === 'together' ? startAsBootstrapVoter(node) : node.start()
  const startInTurn = (first: readonly SimNode[], later: readonly SimNode[]): void => {
    for (const node of first) start(node)
    if (lateMs > 0) stage.runFor(lateMs)
    for (const node of later) start(node)
  }
  if (bootstrapMode === 'together') return startInTurn([bootstrapVoter], others)
  for (const { id } of others) stage.oracle.emptied(id)
  startAsBootstrapVoter(bootstrapVoter)
  stage.runUntil(
    'bootstrap',
    bootstrapTimeoutMs,
    () => (bootstrapVoter.node?.image.endOffset ?? 0) > 0,
  )
  if (bootstrapMode === 'added') return startInTurn([], others)
  stage.stop(bootstrapVoter)
  stage.trace(`configured voters: ${voters.join(' ')}`)
  for (const node of nodes) node.voters = voters
  startInTurn(others, [bootstrapVoter])
}

/**
 * Applies the documented fix for a node that withdrew from service: wipes the nodes of its quorum
 * so that they join the original cluster.
 */
export function wipeWithdrawnNodes({ nodes, oracle, survivor, trace, mark }: Stage): void {
  for (const node of nodes) {
    const why = node.withdrawalReason
    if (why === null) continue
    const isOfDisaster = oracle.isBeyondBudget && why !== 'otherHistory'
    if (!isOfDisaster) oracle.histories.isWithdrawn(node.id, why)
    if (node === survivor) continue
    trace(`${node.id} withdrew from service and is wiped: ${why}`)
    mark(`abstains: ${why}`)
    const history = node.node?.raft.history
    const isOfIt = (other: SimNode): boolean =>
      why === 'otherHistory' && other.isForeign && other.node?.raft.history === history
    const emptied = nodes.filter(other => other === node || isOfIt(other))
    for (const each of emptied) each.crash('process')
    for (const each of emptied) {
      if (isOfDisaster) each.loseStore()
      else each.loseDisk()
      each.start()
    }
  }
}
