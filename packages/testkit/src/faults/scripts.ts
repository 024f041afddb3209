/** What triggers each named fault, and what it then does. */
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { Exchange, Response } from '../requests/exchange.ts'
import { injectedResponse } from '../requests/injected-response.ts'
import type { FaultName } from './catalog.ts'
import type { InjectedFault } from './injected-fault.ts'

/**
 * A point in the application's traffic. `commit` is an offset commit or the commit of a
 * transaction, and `offsets` is an offset commit inside or outside one. Both count only after the
 * application has received records. `delivery` and `committed` follow the request's execution.
 */
export type Trigger =
  | 'request'
  | 'produce'
  | 'offsets'
  | 'commit'
  | 'committed'
  | 'delivery'
  | 'group delivery'

export interface Script {
  readonly triggers: readonly Trigger[]
  /** Responds in place of the broker. */
  readonly respond?: (fault: InjectedFault, exchange: Exchange) => Promise<Response>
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
}

const failProduce = (errorCode: number): Script => ({
  triggers: ['produce'],
  respond: (_fault, exchange) =>
    injectedResponse(exchange, { selector: {}, errorCode, executesRequest: false }),
})

async function loseResponse(fault: InjectedFault, exchange: Exchange): Promise<Response> {
  const response = await exchange.forward()
  if (exchange.errorsIn(response).length === 0) throw new CloseConnection('the response was lost')
  // The retry of a rejected request, such as the first to a new topic, stores no duplicate.
  fault.rearm(exchange)
  return response
}

async function evict(fault: InjectedFault, exchange: Exchange): Promise<void> {
  if ((await fault.evictMembers()) === 0) fault.rearm(exchange)
}

async function slowFailover(fault: InjectedFault, { entry: { nodeId } }: Exchange): Promise<void> {
  const { cluster, parts } = fault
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
  const { cluster, parts } = fault
  const nodeId = must(cluster.nodeIds[0], 'a cluster has a node')
  fault.note(`node ${nodeId} (${cluster.brokers[0]}) is down`)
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
  const { cluster } = fault
  // A copy is valid input, whatever format the application expects.
  const original = (await cluster.records(topic, { isolation: 'read_uncommitted' })).at(-1)
  const { bytes, partition } = must(original, `topic ${topic} has no record to copy`)
  const headers = Object.fromEntries(bytes.headers.map(({ key, value }) => [key, value]))
  const [copy] = await cluster.produceAborted(topic, { ...bytes, headers, partition })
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
  return `Client ${entry.clientId} fetches with read_uncommitted, so it receives the aborted records of topic ${topic}. Set isolation.level=read_committed, or exclude this fault if no producer uses transactions.`
}

const crash = (trigger: Trigger): Script => ({
  triggers: [trigger],
  act: async fault => {
    // The timeline shows the error that the application received, which suggests otherwise.
    if (trigger === 'committed') fault.note('the commit was stored')
    fault.crash()
  },
})

export const scripts: Readonly<Record<FaultName, Script>> = {
  'lost-produce-response': { triggers: ['produce'], respond: loseResponse },
  'retriable-produce-error': failProduce(errorCodes.NOT_ENOUGH_REPLICAS),
  'fatal-produce-error': failProduce(errorCodes.UNKNOWN_SERVER_ERROR),
  'slow-failover': { triggers: ['produce', 'offsets'], act: slowFailover },
  'bootstrap-node-down': { triggers: ['request'], act: bootstrapNodeDown },
  eviction: { triggers: ['group delivery'], act: evict },
  redelivery: { triggers: ['offsets'], act: evict },
  'aborted-input': { triggers: ['delivery'], act: abortedInput, checkDelivery: checkIsolation },
  'crash-before-commit': crash('commit'),
  'crash-after-commit': crash('committed'),
}
