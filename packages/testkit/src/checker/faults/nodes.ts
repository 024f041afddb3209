/** The faults that make nodes unreachable. */
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Exchange } from '../../cluster/requests/exchange.ts'
import type { InjectedFault } from '../injection/injected-fault.ts'
import type { Facts, Fault } from '../plan/fault.ts'
import {
  atDeliveries,
  atLatestWrites,
  atMemberCommits,
  atStartup,
  atWrites,
  firstOf,
  latest,
} from '../plan/points.ts'
import { commits, connects, joins, writes } from '../plan/preconditions.ts'
import { defaultRetriesMs, lasting } from '../plan/timing.ts'
import type { Scenario } from '../scenario.ts'
import { failWrite } from './produce-outage.ts'
import { rejectedConnect } from './rejected-connect.ts'

/** Outlasts the retries of a consumer from `cluster.connect`, but not those of a producer. */
const shortRetriesMs = 1000

async function slowFailover(fault: InjectedFault, { entry: { nodeId } }: Exchange): Promise<void> {
  const { cluster, parts } = fault.host
  fault.note(`node ${nodeId} crashed`)
  // The cluster has Kafka's timing under this fault.
  await cluster.kill(nodeId)
  await parts.admin.waits.retryUntil(
    () => fault.isCancelled || parts.admin.nodes.image?.brokers.get(nodeId)?.fenced || null,
    `node ${nodeId} was not fenced`,
  )
  if (fault.isCancelled) return
  fault.note(`the crash was detected, and node ${nodeId} restarts`)
  // A partition with one replica would otherwise stay offline.
  await cluster.restart(nodeId)
}

async function bootstrapNodeDown(fault: InjectedFault): Promise<void> {
  const { cluster, parts } = fault.host
  const nodeId = must(cluster.nodeIds[0], 'a cluster has a node')
  fault.note(`node ${nodeId}, the first bootstrap server, is down`)
  await cluster.kill(nodeId, { detectAfterMs: 0 })
  await parts.admin.waits.retryUntil(
    () =>
      fault.isCancelled ||
      parts.admin.nodes.running.every(({ image }) => image.brokers.get(nodeId)?.fenced) ||
      null,
    `node ${nodeId} was not fenced`,
  )
}

/** Only the application is cut off, so that the test can write input and read output meanwhile. */
async function clusterOutage(fault: InjectedFault): Promise<void> {
  fault.host.setOutage(true)
  const { trigger, outageMs = 0, outageMsMax } = fault.host.setup.scenario ?? {}
  const reacting = fault.awaitReaction()
  // An expired session would redeliver a record that the application has dropped and wants to
  // commit.
  if (trigger === 'produce' && outageMsMax !== undefined) {
    await fault.sleep(outageMs)
    fault.onProduce = call => failWrite(fault, call, {}, errorCodes.NOT_ENOUGH_REPLICAS)
    fault.host.setOutage(false)
    fault.note('only writes still fail')
  }
  await reacting
  fault.onProduce = null
  fault.host.setOutage(false)
  fault.allowBackoff()
  fault.note('the cluster works again')
}

function planOutages(facts: Facts): Scenario[] {
  const isCommand = facts.supervision === 'command'
  const hasDefaultTimers = isCommand || facts.hasKafkaTiming
  const durationMs = hasDefaultTimers ? defaultRetriesMs : shortRetriesMs
  // The time at which a client with replaced retries gives up says nothing about production.
  const hasOwnRetries = hasDefaultTimers || (facts.isIdentified && !facts.hasShortRetries)
  // A session can expire in a long outage.
  const isLong =
    (hasOwnRetries || facts.isRequested('cluster-outage')) && !facts.forbids('rebalance')
  // A failed first connection ends a process, but a later failure may end only one thread.
  const atPosition: Scenario[] =
    isCommand && facts.inputs.length > 0
      ? [{ label: 'before the first fetch', trigger: 'position' }]
      : []
  const all = [
    ...atStartup(facts),
    ...atPosition,
    ...firstOf(atLatestWrites(facts), latest(atDeliveries(facts))),
  ]
  return all.map(each => ({
    ...each,
    ...lasting(facts, durationMs, isLong && each === all.at(-1)),
  }))
}

export const nodeFaults: readonly Fault[] = [
  {
    name: 'slow-failover',
    description:
      'The node that receives a produce request or offset commit crashes, and the failover takes ' +
      'as long as on Kafka.',
    finds: 'Retries end before a failover does',
    nodesMin: 3,
    needsKafkaTiming: true,
    seconds: 45,
    triggers: ['produce', 'offsets'],
    requires: [facts => writes(facts) && (joins(facts) ?? commits(facts))],
    variants: [
      {
        // One failover takes as long as all other faults together.
        plan: facts =>
          [...atWrites(facts), ...atMemberCommits(facts)].slice(
            0,
            facts.isRequested('slow-failover') ? undefined : 1,
          ),
        act: slowFailover,
      },
    ],
  },
  {
    name: 'bootstrap-node-down',
    description: 'The first bootstrap server is down when the application connects.',
    finds: 'Only one bootstrap server is configured',
    nodesMin: 3,
    triggers: ['request'],
    requires: [connects],
    variants: [{ plan: atStartup, act: bootstrapNodeDown }],
  },
  {
    name: 'cluster-outage',
    description: 'No node is reachable for a while.',
    finds: 'A failed connection is never retried',
    seconds: 120,
    requires: [connects],
    variants: [{ plan: planOutages, start: clusterOutage }, rejectedConnect],
  },
]
