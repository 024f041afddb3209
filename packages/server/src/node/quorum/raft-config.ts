import { type Clock, type Random, randomUuid } from '@trimaran/common'
import { newestFormatVersion, type Settings } from '@trimaran/metadata'
import type { QuorumCheckpoint, RaftConfig } from '@trimaran/raft'
import { newHistoryId } from '@trimaran/storage/new-history-id'
import type { NodeConfig } from '../node-options.ts'
import { replacesUnresponsiveLeader } from '../failure-detection.ts'

/** A running cluster dials each of its members at least once a second. */
const restoreDelayMs = 1_500

export function buildRaftConfig(
  config: NodeConfig,
  settings: Settings,
  recorded: QuorumCheckpoint | null,
  ports: { readonly clock: Pick<Clock, 'wallMs'>; readonly random: Random },
): RaftConfig {
  const isVoter = config.voters.some(({ nodeId }) => nodeId === config.nodeId)
  return {
    nodeId: config.nodeId,
    directoryId: config.directoryId,
    incarnationId: randomUuid(ports.random),
    bootstrapHistoryId: newHistoryId(ports),
    // How long a new sole voter waits before it bootstraps a quorum.
    bootstrapDelayMs: config.bootstrapDelayMs ?? 0,
    restoreDelayMs: config.isMetadataCopied === true ? restoreDelayMs : 0,
    externalCheckpoint: recorded,
    formatVersion: newestFormatVersion,
    electionTimeoutMs: settings.number('controller.quorum.election.timeout.ms'),
    fetchTimeoutMs: settings.number('controller.quorum.fetch.timeout.ms'),
    suspicionTimeoutMs: replacesUnresponsiveLeader(settings)
      ? settings.number('silence.detection.min.timeout.ms')
      : 0,
    electionBackoffMaxMs: settings.number('controller.quorum.election.backoff.max.ms'),
    bootstrapVoters: config.roles.controller && isVoter ? config.voters : [],
    bootstrapNodeIds: config.voters.map(({ nodeId }) => nodeId),
  }
}
