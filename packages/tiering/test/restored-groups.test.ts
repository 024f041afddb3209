import { runToCompletion } from '@trimaran/common'
import { consumerGroupMemberMetadataRecord, encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { decodeGroupRecord, encodeGroupRecord } from '../../coordinator/src/group/records.ts'
import { shareStateCodec } from '../../coordinator/src/share-state/records.ts'
import { GroupStateRewriter } from '../src/restore/group-state.ts'
import { recordsIn } from './support/backed-up-cluster.ts'

const [topicId, otherId] = ['AAAAAAAAAAAAAAAAAAAAAQ', 'AAAAAAAAAAAAAAAAAAAAAg']
const restoreMs = 5000
const rewriter = new GroupStateRewriter(
  [{ id: topicId, name: 'orders', partitions: [{ endOffset: 10 }] }],
  restoreMs,
)

function rewrite(topic, record, decode) {
  const batch = encodeBatch({
    baseOffset: 7,
    records: [{ ...record, timestampMs: 1, offsetDelta: 2 }],
  })
  const [{ offset, key, value }] = recordsIn(runToCompletion(rewriter.rewrite(topic, batch)))
  expect(offset).toBe(9)
  return decode(key, value).value
}

const rewriteGroup = record =>
  rewrite('__consumer_offsets', encodeGroupRecord({ groupId: 'g', ...record }), decodeGroupRecord)

test('committed offsets are limited to the restored log, and their retention restarts', () => {
  const value = {
    offset: 4,
    leaderEpoch: 3,
    metadata: 'm',
    commitTimestampMs: 1,
    expireTimestampMs: -1,
    topicId,
  }
  const commit = (changes, partition = 0) =>
    rewriteGroup({ kind: 'offset', topic: 'orders', partition, value: { ...value, ...changes } })
  expect(commit({})).toEqual({ ...value, leaderEpoch: -1, commitTimestampMs: restoreMs })
  expect(commit({ offset: 11, topicId: undefined }).offset).toBe(10)
  expect(commit({ topicId: otherId })).toBeNull()
  expect(commit({}, 1)).toBeNull()
})

test('groups are restored without members', () => {
  const bytes = new Uint8Array(1)
  const member = {
    memberId: 'm',
    groupInstanceId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: 1,
    sessionTimeoutMs: 1,
    subscription: bytes,
    assignment: bytes,
  }
  const value = {
    protocolType: 'consumer',
    generation: 4,
    protocolName: 'range',
    leader: 'm',
    currentStateTimestampMs: 1,
    members: [member],
  }
  expect(rewriteGroup({ kind: 'group', value })).toMatchObject({
    generation: 4,
    leader: null,
    members: [],
  })
  const key = consumerGroupMemberMetadataRecord.encodeKey({ groupId: 'g', memberId: 'm' })
  expect(rewrite('__consumer_offsets', { key, value: bytes }, decodeGroupRecord)).toBeNull()
})

test.each(['snapshot', 'update'])('a share %s forgets acknowledgements of lost records', kind => {
  const acknowledged = (firstOffset, lastOffset) => ({
    firstOffset,
    lastOffset,
    deliveryState: 2,
    deliveryCount: 1,
  })
  const restore = (startOffset, stateBatches) => {
    const checkpoint = { endOffset: 30, epochs: [{ epoch: 5, startOffset: 12 }] }
    const value = {
      snapshotEpoch: 0,
      stateEpoch: 1,
      leaderEpoch: 5,
      deliveryCompleteCount: 9,
      createTimestamp: 1,
      writeTimestamp: 1,
      startOffset,
      stateBatches,
      checkpoint,
    }
    const record = shareStateCodec.encode({
      kind,
      key: { groupId: 'g', topicId, partition: 0 },
      value,
    })
    return rewrite('__share_group_state', record, shareStateCodec.decode)
  }
  expect(restore(20, [])).toMatchObject({
    startOffset: 10,
    checkpoint: { endOffset: 10, epochs: [] },
  })
  expect(restore(5, [acknowledged(8, 12), acknowledged(15, 18)])).toMatchObject({
    startOffset: 5,
    stateBatches: [acknowledged(8, 9)],
  })
})
