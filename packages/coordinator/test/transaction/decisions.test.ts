import { errorInfo } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import type {
  AddPartitionsResponse,
  ProducerIdResponse,
  ProducerIdAndEpoch,
} from '../../src/index.ts'
import {
  type Decision,
  decideAdd,
  decideEnd,
  decideInit,
  decideTimeout,
} from '../../src/transaction/decisions.ts'
import type { Transaction, TransactionState } from '../../src/transaction/transaction.ts'
import { adding, ending, identity, initializing, testConfig } from './transaction-world.ts'

const now = { config: testConfig, wallMs: 2000, spareProducerId: 8 }
const resting = ['Empty', 'CompleteCommit', 'CompleteAbort'] as const
const fenced = 'PRODUCER_FENCED'
const invalid = 'INVALID_TXN_STATE'
const unmapped = 'INVALID_PRODUCER_ID_MAPPING'
const rotated = { producerEpoch: 0, previousProducerId: 6, lastProducerEpoch: 32_766 }

/**
 * The identity is 7/5, and the one before it was 7/4. Partition 0 is listed in every state, as
 * other software may do.
 */
const stored = (state: TransactionState, change: Partial<Transaction> = {}): Transaction => ({
  state,
  ...identity(7, 5),
  lastProducerEpoch: 4,
  previousProducerId: -1,
  nextProducerId: -1,
  timeoutMs: 500,
  partitions: new Map([['orders', new Set([0])]]),
  startedMs: 1000,
  updatedMs: 1000,
  transactionVersion: 2,
  ...change,
})

const named = ({ producerId, producerEpoch }: ProducerIdAndEpoch) =>
  `${producerId}/${producerEpoch}`

/**
 * Describes the written state and the response. A response alone means that the same record was
 * rewritten.
 */
function emitted(
  current: Transaction | null,
  decision: Decision<ProducerIdResponse | AddPartitionsResponse>,
): string {
  if (decision.kind === 'needsProducerId') return decision.kind
  if (decision.kind === 'abortFirst') return `${decision.next.state} ${named(decision.next)} first`
  const { response } = decision
  const codes = 'errorCode' in response ? [response.errorCode] : response
  const text =
    'errorCode' in response && response.errorCode === 0
      ? named(response)
      : codes.map(code => errorInfo(code).name).join()
  if (decision.kind === 'respond') return `${text} without a write`
  const { next } = decision
  return next === current ? text : `${next?.state} ${next && named(next)}: ${text}`
}

test.each([
  ['no identity', {}, identity(-1, -1), 'Empty 7/6: 7/6'],
  ['the current identity', {}, identity(7, 5), 'Empty 7/6: 7/6'],
  ['the last identity', {}, identity(7, 4), 'Empty 7/5: 7/5'],
  ['the identity of a replaced producer', { lastProducerEpoch: -1 }, identity(7, 4), fenced],
  ['an old epoch', {}, identity(7, 3), fenced],
  ['a future epoch', {}, identity(7, 6), fenced],
  ['another producer id', {}, identity(6, 5), fenced],
  ['no identity at the last epoch', { producerEpoch: 32_766 }, identity(-1, -1), 'Empty 8/0: 8/0'],
  ['the last epoch', { producerEpoch: 32_766 }, identity(7, 32_766), 'Empty 8/0: 8/0'],
  [
    'a repeat at the last epoch',
    { producerEpoch: 32_766, lastProducerEpoch: 32_765 },
    identity(7, 32_765),
    'Empty 7/32766: 7/32766',
  ],
  [
    'a repeat beyond the last epoch',
    { producerEpoch: 32_767, lastProducerEpoch: 32_766 },
    identity(7, 32_766),
    'Empty 8/0: 8/0',
  ],
  ['the identity before a rotation', rotated, identity(6, 32_766), 'Empty 7/0: 7/0'],
  ['an older epoch before a rotation', rotated, identity(6, 0), fenced],
])('InitProducerId for an idle id with %s (T4, T8)', (_what, change, former, expected) => {
  for (const state of resting) {
    const current = stored(state, change)
    expect(emitted(current, decideInit(current, initializing(former), now))).toBe(expected)
  }
})

test.each([
  [identity(-1, -1), 'PrepareAbort 7/6 first'],
  [identity(7, 5), 'PrepareAbort 7/6 first'],
  [identity(7, 4), fenced],
  [identity(6, 5), fenced],
])('InitProducerId with %o in an ongoing transaction gives %s', (former, expected) => {
  const current = stored('Ongoing')
  expect(emitted(current, decideInit(current, initializing(former), now))).toBe(expected)
})

test('an unknown id gets a new producer id, and can do nothing else', () => {
  expect(emitted(null, decideInit(null, initializing(identity(7, 5)), now))).toBe('Empty 8/0: 8/0')
  expect(emitted(null, decideAdd(null, adding(identity(7, 5)), now))).toBe(unmapped)
  expect(emitted(null, decideEnd(null, ending(identity(7, 5)), now))).toBe(unmapped)
})

test('InitProducerId replaces the timeout and keeps the version', () => {
  expect(decideInit(stored('CompleteCommit'), initializing(), now)).toMatchObject({
    next: { timeoutMs: 60_000, transactionVersion: 2, startedMs: -1, lastProducerEpoch: -1 },
  })
})

test.each([
  ['Ongoing', identity(7, 5), [0], 'NONE without a write', 'NONE without a write'],
  ['Ongoing', identity(7, 5), [0, 1], 'Ongoing 7/5: NONE,NONE', 'NONE,TRANSACTION_ABORTABLE'],
  ['Ongoing', identity(7, 4), [0], fenced, fenced],
  ['Ongoing', identity(7, 6), [0], fenced, fenced],
  ['Ongoing', identity(6, 5), [0], unmapped, unmapped],
  ['Empty', identity(7, 5), [0], 'Ongoing 7/5: NONE', 'TRANSACTION_ABORTABLE'],
  ['CompleteAbort', identity(7, 5), [0], 'Ongoing 7/5: NONE', 'TRANSACTION_ABORTABLE'],
  ['CompleteCommit', identity(7, 4), [0], fenced, fenced],
] as const)(
  'in %s, %o adds and verifies the partitions %j (T6)',
  (state, producer, partitions, ...expected) => {
    const current = stored(state)
    const requests = [false, true].map(verifyOnly => adding(producer, partitions, { verifyOnly }))
    expect(requests.map(request => emitted(current, decideAdd(current, request, now)))).toEqual(
      expected,
    )
  },
)

test.each([
  ['Ongoing', [0, 1], 1000],
  ['CompleteCommit', [1], 2000],
] as const)(
  'a partition that is added in %s gives %j (KAFKA-5268)',
  (state, partitions, startedMs) => {
    expect(decideAdd(stored(state), adding(identity(7, 5), [1]), now)).toMatchObject({
      next: { startedMs, partitions: new Map([['orders', new Set(partitions)]]) },
    })
  },
)

test.each([
  ['Ongoing', 0, 5, 'PrepareAbort 7/5: 7/5', 'PrepareCommit 7/5: 7/5'],
  ['Empty', 0, 5, invalid, invalid],
  ['CompleteAbort', 0, 5, '7/5', invalid],
  ['CompleteCommit', 0, 5, invalid, '7/5'],
  ['Ongoing', 0, 6, fenced, fenced],
  ['CompleteCommit', 0, 4, fenced, fenced],
  ['Ongoing', 2, 5, 'PrepareAbort 7/6: 7/6', 'PrepareCommit 7/6: 7/6'],
  ['Empty', 2, 5, 'PrepareAbort 7/6: 7/6', 'PrepareCommit 7/6: 7/6'],
  ['CompleteAbort', 2, 5, 'PrepareAbort 7/6: 7/6', 'PrepareCommit 7/6: 7/6'],
  ['CompleteCommit', 2, 5, 'PrepareAbort 7/6: 7/6', 'PrepareCommit 7/6: 7/6'],
  ['Ongoing', 2, 4, fenced, fenced],
  ['Empty', 2, 4, fenced, fenced],
  ['CompleteAbort', 2, 4, '7/5', fenced],
  ['CompleteCommit', 2, 4, invalid, '7/5'],
  ['CompleteCommit', 2, 3, fenced, fenced],
] as const)(
  'EndTxn in %s, version %i, epoch %i: an abort gives %s, a commit %s (T5, T12)',
  (state, transactionVersion, epoch, ...expected) => {
    const current = stored(state)
    const end = (producerId: number, isCommit: boolean) =>
      emitted(
        current,
        decideEnd(
          current,
          ending(identity(producerId, epoch), { isCommit, transactionVersion }),
          now,
        ),
      )
    expect([end(7, false), end(7, true)]).toEqual(expected)
    expect(end(6, true)).toBe(unmapped)
  },
)

test.each([32_766, 32_767])(
  'every end at epoch %i takes a new producer id (KAFKA-20090, KAFKA-19367)',
  producerEpoch => {
    const current = stored('Ongoing', { producerEpoch })
    for (const spareProducerId of [8, null]) {
      const context = { ...now, spareProducerId }
      const expected =
        spareProducerId === null
          ? { kind: 'needsProducerId' }
          : { next: { ...identity(7, 32_767), nextProducerId: 8 } }
      expect(decideEnd(current, ending(identity(7, producerEpoch)), context)).toMatchObject(
        expected,
      )
      expect(decideTimeout(current, context)).toMatchObject(expected)
      expect(decideInit(current, initializing(), context)).toMatchObject(expected)
    }
  },
)
