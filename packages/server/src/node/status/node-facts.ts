import type { NodeDetails, Inspection } from '@trimaran/broker'
import type { Clock, Steps } from '@trimaran/common'
import { productVersion } from '@trimaran/common/tool'
import type { RaftStatus } from '@trimaran/raft'
import { parseRecoveryTime } from '../../health/recovery-time.ts'
import { collectReplicaProblems } from '../../health/replica-problems.ts'
import { unmetConditionText } from '../../readiness/unmet-conditions.ts'
import type { DiskSpace } from '../disks/disk-space.ts'
import { stateNames } from './node-status.ts'
import type { ClusterNode } from '../../node.ts'
import type { ClusterNodeOptions } from '../node-options.ts'
import { type ScannedSources, scanStatusSources } from './status-scan.ts'

type NodeFacts = NodeDetails & Pick<ScannedSources, 'tier'>

interface FactSources extends ScannedSources {
  readonly clock: Clock
  readonly startedMs: number
  readonly space: Pick<DiskSpace, 'sizes' | 'state'>
  readonly connectionCount: number
  readonly consolePort: number
}

export function createInspection(
  node: ClusterNode,
  options: ClusterNodeOptions,
  primarySpace: () => FactSources['space'],
): Inspection {
  const { clock, clients } = options
  const startedMs = clock.monotonicMs()
  function* nodeDetailsInSteps(): Steps<NodeFacts> {
    return nodeFacts({
      ...(yield* scanStatusSources(node)),
      clock,
      startedMs,
      space: node.logDirs ?? primarySpace(),
      connectionCount: clients?.connectionCount ?? 0,
      consolePort: options.consolePort?.() ?? -1,
    })
  }
  return {
    nodeDetailsInSteps,
    isIsolated: () =>
      node.broker?.isRegisteredAndUnfenced === false ||
      !['leader', 'follower'].includes(node.raft.status.role),
    connections: () => clients?.connections() ?? [],
    replica: (topicId, partition) => node.broker?.replicas.partition(topicId, partition),
    electionBlocker: (id, partition) => node.broker?.replicas.electionBlocker(id, partition),
    tier: () => node.broker?.replicas.tiering?.reporter,
  }
}

/** Returns the node-level part of a DescribeNode response. */
function nodeFacts(sources: FactSources): NodeFacts {
  const { config, broker, space } = sources
  const nowMs = sources.clock.monotonicMs()
  return {
    version: productVersion,
    uptimeMs: Math.round(nowMs - sources.startedMs),
    isController: config.roles.controller,
    brokerState: broker === null ? null : stateNames[broker.state],
    metadataOffset: sources.image.endOffset,
    quorum: quorumFacts(sources.raft.status, config.nodeId, nowMs),
    unreachable: sources.unreachable.flatMap(({ nodeId, address, reason, forMs }) =>
      nodeId === null ? [] : [{ nodeId, address, reason, forMs: Math.round(forMs) }],
    ),
    links: sources.links.map(({ nodeId, state, roundTripMs, reconnectionCount }) => ({
      nodeId,
      state,
      roundTripMs: roundTripMs ?? -1,
      reconnectionCount,
    })),
    disk: { ...space.sizes, state: space.state, waitMs: Math.round(sources.diskWaitMs) },
    connectionCount: sources.connectionCount,
    consolePort: sources.consolePort,
    warnings: sources.warnings,
    waitsFor: sources.waits.map(wait => unmetConditionText(wait, false)),
    quorumRecoveredAtMs: parseRecoveryTime(sources.raft.status.history),
    reportsReplicaProblems: true,
    replicaProblems: collectReplicaProblems(sources),
    scrub: broker?.scrubber.status() ?? null,
    logDirs: sources.logDirStatuses ?? [],
    tier: sources.tier,
  }
}

const quorumFacts = (
  status: RaftStatus,
  localNodeId: number,
  nowMs: number,
): NodeDetails['quorum'] => ({
  role: status.role,
  epoch: status.epoch,
  leaderId: status.leaderId ?? -1,
  highWatermark: status.highWatermark,
  logEndOffset: status.logEndOffset,
  voters: status.voters,
  followers: status.replicas
    .filter(
      each => each.nodeId !== localNodeId && each.hasFetched && Number.isFinite(each.lastFetchMs),
    )
    .map(({ nodeId, endOffset, lastFetchMs }) => ({
      nodeId,
      logEndOffset: endOffset,
      fetchedAgoMs: Math.round(nowMs - lastFetchMs),
    })),
})
