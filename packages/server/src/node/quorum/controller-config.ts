import type { Clock } from '@trimaran/common'
import type { ControllerConfig } from '@trimaran/controller'
import type { Settings } from '@trimaran/metadata'
import { isRecoveredHistory, type RaftDriver } from '@trimaran/raft'
import type { AddressBook } from '../address-book.ts'
import type { NodeConfig } from '../node-options.ts'
import { describeQuorum } from '../status/node-status.ts'
import { fencesUnresponsive } from '../failure-detection.ts'

export function buildControllerConfig(
  config: NodeConfig,
  settings: Settings,
  { raft, clock, addresses }: { raft: RaftDriver; clock: Clock; addresses: AddressBook },
): ControllerConfig {
  return {
    clusterId: config.clusterId,
    sessionTimeoutMs: settings.number('broker.session.timeout.ms'),
    detectsUnresponsiveNodes: fencesUnresponsive(settings),
    staticBrokerConfig: config.properties,
    balancesFailovers: settings.boolean('leader.failover.balance.enable'),
    autoLeaderRebalanceEnable: settings.boolean('auto.leader.rebalance.enable'),
    leaderImbalanceCheckIntervalMs:
      settings.number('leader.imbalance.check.interval.seconds') * 1000,
    deleteTopicEnable: settings.boolean('delete.topic.enable'),
    upgradesTierFormat: settings.boolean('remote.log.format.upgrade.enable'),
    initialSecurity: config.initialSecurity,
    // True if the quorum descends from a `trimaran quorum recover`.
    isRecovered: () => raft.history !== null && isRecoveredHistory(raft.history),
    describeQuorum: () => describeQuorum(raft.status, clock, nodeId => addresses.addressOf(nodeId)),
    changeVoters: change => raft.changeVoters(change),
    forgetObserver: nodeId => raft.forgetObserver(nodeId),
    wasVoter: nodeId => raft.wasVoter(nodeId),
    formatVersions: () =>
      new Map(
        raft.status.replicas.map(each => [
          each.nodeId,
          each.hasFetched ? each.formatVersion : null,
        ]),
      ),
  }
}
