import { encodeBatch } from '@trimaran/protocol'
import { decodeGroupRecord, encodeGroupRecord } from '../../../coordinator/src/group/records.ts'
import { shareStateCodec } from '../../../coordinator/src/share-state/records.ts'
import { ProducerStates } from '../../../log/src/producers/producer-state.ts'
import { recordsIn } from './backed-up-cluster.ts'

export const [offsets, shareState] = ['__consumer_offsets', '__share_group_state']

export const append = (cluster, topic, record) =>
  cluster.append(encodeBatch({ records: [{ ...record, timestampMs: 1 }] }), topic)

/** Advances a consumer group and a share group in `orders`. */
export function commit(cluster, offset: number, kind = 'update'): void {
  const { topicId } = cluster.base.log()
  const key = { groupId: 'g', topic: 'orders', topicId, partition: 0 }
  const value = {
    offset,
    leaderEpoch: 0,
    metadata: '',
    commitTimestampMs: 1,
    expireTimestampMs: -1,
  }
  append(cluster, offsets, encodeGroupRecord({ kind: 'offset', ...key, value }))
  const state = {
    snapshotEpoch: 0,
    stateEpoch: 1,
    leaderEpoch: 0,
    deliveryCompleteCount: 0,
    createTimestamp: 1,
    writeTimestamp: 1,
    startOffset: offset,
    stateBatches: [],
    checkpoint: null,
  }
  append(cluster, shareState, shareStateCodec.encode({ kind, key, value: state }))
}

export function progressOf(cluster): number[] {
  const last = (topic, decode) => {
    const log = cluster.replica(2, topic)
    const limits = { maxBytes: 1e6, endOffset: log.logEndOffset, minOneBatch: true }
    const { key, value } = recordsIn(log.read(log.logEndOffset - 1, limits)).at(-1)
    return decode(key, value).value
  }
  return [
    last(offsets, decodeGroupRecord).offset,
    last(shareState, shareStateCodec.decode).startOffset,
  ]
}

export function openTransaction(baseOffset: number): ProducerStates {
  const states = new ProducerStates()
  const producer = { producerId: 7, producerEpoch: 0, baseSequence: -1, isTransactional: true }
  states.apply({ ...producer, baseOffset, lastOffset: baseOffset, maxTimestampMs: 0 }, null)
  return states
}
