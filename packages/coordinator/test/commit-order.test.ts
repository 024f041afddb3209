import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { CommitOrder } from '../src/group/commit-order.ts'

const { NONE, COORDINATOR_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS } = errorCodes
const value = {
  offset: 1,
  leaderEpoch: 0,
  metadata: '',
  commitTimestampMs: 0,
  expireTimestampMs: -1,
}

function commit(order, arrivedMs, partitions, { groupId = 'g', isTransactional = false } = {}) {
  const result = { written: [], complete: null, errorCode: undefined }
  const record = { kind: 'offset', groupId, topic: 'orders', value }
  const ordered = {
    groupId,
    transaction: isTransactional ? {} : undefined,
    records: partitions.map(partition => ({ ...record, partition })),
    retainRecords(isRetained) {
      ordered.records = ordered.records.filter((_, index) => isRetained[index])
    },
    append(write) {
      result.written = ordered.records.map(each => each.partition)
      result.complete = errorCode => write.complete(ordered, errorCode)
    },
    onWritten: errorCode => (result.errorCode = errorCode),
  }
  order.write(ordered, arrivedMs)
  return result
}

test.for([
  [NONE, NONE],
  [NOT_ENOUGH_REPLICAS, COORDINATOR_NOT_AVAILABLE],
])('if the later commit completes with %i, the overtaken one gets %i', ([laterCode, expected]) => {
  const order = new CommitOrder()
  const later = commit(order, 2, [0])
  const earlier = commit(order, 1, [0, 1])
  expect(earlier.written).toEqual([1])
  earlier.complete(NONE)
  expect(earlier.errorCode).toBeUndefined()
  later.complete(laterCode)
  expect(earlier.errorCode).toBe(expected)
})

test.for([true, false])('an overtaken commit fails if one is transactional (%s)', isLater => {
  const order = new CommitOrder()
  commit(order, 2, [0], { isTransactional: isLater }).complete(NONE)
  const earlier = commit(order, 1, [0, 1], { isTransactional: !isLater })
  expect(earlier).toMatchObject({ written: [], errorCode: COORDINATOR_NOT_AVAILABLE })
})

test('later commits of other partitions or groups have no effect on a commit', () => {
  const order = new CommitOrder()
  commit(order, 2, [0], { groupId: 'other' })
  commit(order, 3, [2])
  expect(commit(order, 1, [0, 1], { isTransactional: true }).written).toEqual([0, 1])
})

test('a commit is compared with the writes of the previous generation too', () => {
  const order = new CommitOrder()
  commit(order, 2, [0]).complete(NONE)
  commit(order, 70_000, [1]).complete(NONE)
  expect(commit(order, 1, [0, 1, 2]).written).toEqual([2])
})
