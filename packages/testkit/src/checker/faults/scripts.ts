/** What triggers each named fault, and what it then does. */
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { EncodedRecord } from '../../cluster/records/record.ts'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import { errorResponse } from '../../cluster/requests/injected-response.ts'
import { rebalanceInBacklog, stalledOutput } from './backpressure.ts'
import type { FaultName } from './catalog.ts'
import { dependencyHang, dependencyOutage, workerCrash } from './dependency-script.ts'
import type { Call, InjectedFault } from '../injection/injected-fault.ts'
import { hideMarkers } from './marker-gaps.ts'
import { failTopic } from './produce-outage.ts'
import {
  failPermanently,
  failTemporarily,
  loseResponse,
  loseUnreplicated,
} from './produce-scripts.ts'
import { crashAfterCommit, crashInFlight, gracefulRestart } from './restart-scripts.ts'
import { restartNodes } from './rolling-restart.ts'
import { awaitHeartbeat, fetchMs } from './rounds.ts'
import { atHeartbeat, scaleOut } from './scale-out.ts'
import type { Scenario, Trigger } from '../scenario.ts'
import { timeOutTransaction } from './transaction-timeout.ts'
import { hideInputs } from './unknown-topic.ts'
import { variantScripts } from './variants.ts'

export interface Script {
  /** The triggers if the scenario names none. */
  readonly triggers: readonly Trigger[]
  /** If true, the rest of the input waits until the consumers have joined again. */
  readonly causesRejoin?: boolean
  /** Runs from the start of the test, and meanwhile controls the stages of the input. */
  readonly prepare?: (fault: InjectedFault) => Promise<void>
  /** Responds in place of the broker. */
  readonly respond?: (fault: InjectedFault, call: Call) => Promise<Response>
  /** Runs while the request continues. */
  readonly start?: (fault: InjectedFault) => Promise<void>
  /** Delays the request that triggers `start`. */
  readonly holdMs?: number
  /** Delays input until `start` has taken effect. */
  readonly holdInput?: (fault: InjectedFault) => Promise<void>
  /** Runs before the test writes its first record to an input topic. */
  readonly precede?: (fault: InjectedFault, topic: string, first: EncodedRecord) => Promise<void>
  /** Runs while the request or its response is held. `topics` are those that delivered records. */
  readonly act?: (
    fault: InjectedFault,
    exchange: Exchange,
    topics: readonly string[],
  ) => Promise<void>
  /**
   * Checks each fetch that delivers an input topic, and returns any problem. With it, `act` runs
   * for every input topic.
   */
  readonly checkDelivery?: (exchange: Exchange, topic: string) => string | null
  /** Changes each fetch response that has records. */
  readonly rewriteDelivery?: (exchange: Exchange, response: readonly Uint8Array[]) => Response
}

/** Invalid as UTF-8, JSON, Protobuf and the schema registry's wire format. */
const malformedValue = Uint8Array.of(0xff, 0xfe, 0x7b, 0xff)

async function evict(fault: InjectedFault, exchange: Exchange): Promise<void> {
  if ((await fault.evictMembers(fault.placement.groups)) === 0) fault.rearm(exchange)
}

/** Unlike an evicted member, this one can still commit when its partitions are revoked. */
async function rebalance(fault: InjectedFault, { exchange }: Call): Promise<Response> {
  fault.host.input.advance()
  await fault.sleep(fetchMs)
  return errorResponse(exchange, errorCodes.REBALANCE_IN_PROGRESS)
}

/** Only the application is cut off, so that the test can write input and read output meanwhile. */
async function clusterOutage(fault: InjectedFault): Promise<void> {
  const { host } = fault
  host.setOutage(true)
  await fault.sleep(must(host.setup.outageMs, 'the outage has no duration'))
  host.setOutage(false)
  fault.note('the nodes are reachable again')
}

const unusualInput = (value: Uint8Array | null): Script => ({
  triggers: ['input'],
  // The key and headers of a real record are valid, and put it ahead of that record.
  precede: async (fault, topic, { key, partition, headers = [] }) => {
    const [stored] = await fault.host.cluster.produce(topic, {
      key,
      value,
      headerList: headers,
      ...(typeof partition === 'number' && { partition }),
    })
    fault.note(`the record is at offset ${stored?.offset} of ${topic}-${stored?.partition}`)
  },
})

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

async function abortCopy(fault: InjectedFault, topic: string): Promise<void> {
  const { cluster } = fault.host
  // A copy is valid input, whatever format the application expects.
  const original = (await cluster.records(topic, { isolation: 'read_uncommitted' })).at(-1)
  const { bytes, partition } = must(original, `topic ${topic} has no record to copy`)
  const { headers: headerList, ...content } = bytes
  const [copy] = await cluster.produceAborted(topic, { ...content, headerList, partition })
  fault.note(`a record was aborted at offset ${copy?.offset} of ${topic}-${partition}`)
}

async function abortedInput(
  fault: InjectedFault,
  _exchange: Exchange,
  topics: readonly string[],
): Promise<void> {
  for (const topic of topics) await abortCopy(fault, topic)
}

/** In the output, the copy looks like a permitted duplicate, so the assertions cannot detect it. */
function checkIsolation({ entry, body }: Exchange, topic: string): string | null {
  if (body['isolationLevel'] === 1) return null
  return `Client ${entry.clientId} fetches with read_uncommitted, so it receives the aborted records of topic ${topic}. Set isolation.level=read_committed, or list aborted-input in the option except if no producer uses transactions.`
}

/** The test body changes the input, so the cluster has nothing to do. */
const changedInput: Script = { triggers: ['accepted'] }

function backlog(scenario: Partial<Scenario>): Script {
  if (scenario.trigger === 'accepted') return changedInput
  if (scenario.stall !== undefined) return stalledOutput(scenario)
  if (scenario.trigger === 'heartbeat')
    return { triggers: [], prepare: awaitHeartbeat, respond: rebalanceInBacklog }
  return scenario.trigger === 'commit' ? crashInFlight(scenario) : gracefulRestart(scenario)
}

const scripts: Readonly<Record<FaultName, Script | ((scenario: Partial<Scenario>) => Script)>> = {
  'lost-produce-response': { triggers: ['produce'], respond: loseResponse },
  'retriable-produce-error': { triggers: ['produce'], respond: failTemporarily },
  'fatal-produce-error': { triggers: ['produce'], respond: failPermanently },
  'unreplicated-write': { triggers: ['produce'], respond: loseUnreplicated },
  'slow-failover': { triggers: ['produce', 'offsets'], act: slowFailover },
  'bootstrap-node-down': { triggers: ['request'], act: bootstrapNodeDown },
  'cluster-outage': { triggers: ['request'], start: clusterOutage },
  eviction: { triggers: ['group delivery'], act: evict, causesRejoin: true },
  redelivery: { triggers: ['offsets'], act: evict, causesRejoin: true },
  'failed-commit': {
    triggers: ['offsets'],
    respond: async (_, { exchange }) => errorResponse(exchange, errorCodes.UNKNOWN_SERVER_ERROR),
  },
  rebalance: {
    triggers: ['heartbeat'],
    prepare: awaitHeartbeat,
    respond: rebalance,
    causesRejoin: true,
  },
  'scale-out': atHeartbeat(scaleOut),
  'produce-outage': { triggers: [], start: failTopic },
  'rolling-restart': { triggers: [], start: restartNodes },
  'transaction-timeout': { triggers: [], act: timeOutTransaction },
  'unknown-topic': { triggers: [], start: hideInputs },
  'dependency-outage': dependencyOutage,
  'disk-full': dependencyOutage,
  'dependency-hang': dependencyHang,
  'worker-crash': workerCrash,
  'aborted-input': { triggers: ['delivery'], act: abortedInput, checkDelivery: checkIsolation },
  'crash-before-commit': { triggers: ['commit'], act: async fault => fault.crash() },
  'crash-after-commit': { triggers: ['commit'], respond: crashAfterCommit },
  'crash-in-flight': crashInFlight,
  'graceful-restart': gracefulRestart,
  tombstone: unusualInput(null),
  'malformed-input': unusualInput(malformedValue),
  'offset-gaps': { ...changedInput, rewriteDelivery: hideMarkers },
  backlog,
  'duplicate-input': changedInput,
  'large-record': changedInput,
  'oversized-record': changedInput,
  'idle-input': changedInput,
  'sparse-input': changedInput,
  'offset-out-of-range': changedInput,
  'added-partitions': changedInput,
  'unusual-records': changedInput,
  'compressed-input': changedInput,
}

export function scriptOf(name: FaultName, scenario: Partial<Scenario> = {}): Script {
  const script = scenario.variant === undefined ? scripts[name] : variantScripts[scenario.variant]
  return typeof script === 'function' ? script(scenario) : script
}
