/** The requests to the group and transaction coordinators. */
import type { NodeId, Offset } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import type { SentRecord, Transaction } from '../../checkers/tiering/ledger.ts'
import type { TierCluster } from './cluster.ts'
import { locate, produce } from './topics.ts'

const groupId = 'processor'
const keyTypes = { group: 0, transaction: 1 }

async function findCoordinator(
  cluster: TierCluster,
  keyType: number,
  key: string,
): Promise<NodeId> {
  const request = { key, keyType }
  const response = await cluster.request('any', apis.findCoordinator, request, { version: 3 })
  return response?.nodeId ?? -1
}

export async function fetchGroupOffsets(cluster: TierCluster) {
  const nodeId = await findCoordinator(cluster, keyTypes.group, groupId)
  const topics = [{ name: 'input', partitionIndexes: [0, 1] }]
  const request = { groupId, topics, requireStable: true }
  const response = await cluster.request(nodeId, apis.offsetFetch, request, { version: 7 })
  if (response === undefined) return undefined
  const partitions = response.topics[0]?.partitions ?? []
  const { errorCode } = partitions.find(each => each.errorCode !== errorCodes.NONE) ?? response
  const offsets = new Map<string, Offset>(
    partitions.map(each => [`input-${each.partitionIndex}`, Math.max(0, each.committedOffset)]),
  )
  return { errorCode, offsets }
}

interface Producer {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

/** Returns true on success. */
export async function commitOffset(
  cluster: TierCluster,
  name: string,
  committedOffset: Offset,
  producer?: Producer,
): Promise<boolean> {
  const nodeId = await findCoordinator(cluster, keyTypes.group, groupId)
  const { topic, topicId, partition } = locate(cluster, name)
  const partitions = [{ partitionIndex: partition, committedOffset, committedMetadata: null }]
  const topics = [{ name: topic, topicId, partitions }]
  const request = { groupId, memberId: '', generationId: -1, generationIdOrMemberEpoch: -1, topics }
  const response = await (producer === undefined
    ? cluster.request(nodeId, apis.offsetCommit, request)
    : cluster.request(nodeId, apis.txnOffsetCommit, { ...request, ...producer }, { version: 5 }))
  return response?.topics[0]?.partitions[0]?.errorCode === errorCodes.NONE
}

/** One transaction of protocol version 2. After any failure, it can only abort. */
export class OpenTransaction {
  readonly #cluster: TierCluster
  readonly #coordinator: NodeId
  readonly #producer: Producer
  readonly #transaction: Transaction = { outcome: 'aborted', records: [] }
  #isIntact = true

  private constructor(cluster: TierCluster, coordinator: NodeId, producer: Producer) {
    this.#cluster = cluster
    this.#coordinator = coordinator
    this.#producer = producer
  }

  /** Also aborts the previous transaction of the ID, if that is still open. */
  static async begin(cluster: TierCluster, transactionalId: string) {
    const nodeId = await findCoordinator(cluster, keyTypes.transaction, transactionalId)
    const request = { transactionalId, transactionTimeoutMs: 2_000 }
    const response = await cluster.request(nodeId, apis.initProducerId, request, { version: 5 })
    if (response?.errorCode !== errorCodes.NONE) return null
    const { producerId, producerEpoch } = response
    return new OpenTransaction(cluster, nodeId, { transactionalId, producerId, producerEpoch })
  }

  async produce(name: string, contents: readonly Pick<SentRecord, 'schema' | 'source'>[]) {
    const transaction = this.#transaction
    const baseSequence = transaction.records.filter(({ partition }) => partition === name).length
    const records = contents.map(content => ({ ...content, transaction }))
    const batch = { ...this.#producer, baseSequence }
    this.#isIntact &&= (await produce(this.#cluster, name, records, batch)) !== null
  }

  async commitOffset(name: string, offset: Offset): Promise<void> {
    this.#isIntact &&= await commitOffset(this.#cluster, name, offset, this.#producer)
  }

  /** Returns true if the commit was acknowledged. */
  async end(wantsCommit: boolean): Promise<boolean> {
    const committed = wantsCommit && this.#isIntact
    if (committed) this.#transaction.outcome = 'unknown'
    const request = { ...this.#producer, committed }
    const response = await this.#cluster.request(this.#coordinator, apis.endTxn, request)
    if (!committed || response?.errorCode !== errorCodes.NONE) return false
    this.#transaction.outcome = 'committed'
    this.#cluster.env.count('transactionsCommitted')
    return true
  }
}
