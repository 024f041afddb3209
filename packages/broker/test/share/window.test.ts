import assert from 'node:assert/strict'
import { deliveryStates } from '@trimaran/coordinator'
import { errorCodes } from '@trimaran/protocol'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parseAcknowledgements, acknowledgeTypes } from '../../src/share/acknowledgements.ts'
import { excessLocksMax } from '../../src/share/selection.ts'
import { ShareWindow } from '../../src/share/window.ts'

const { available, acquired, acknowledged, archived } = deliveryStates
const { gap, accept, release, reject, renew } = acknowledgeTypes
const { NONE, INVALID_RECORD_STATE, INVALID_REQUEST } = errorCodes
const defaults = {
  recordLockDurationMs: 1000,
  deliveryCountLimit: 5,
  partitionMaxRecordLocks: 2000,
  renewAcknowledgeEnable: true,
}

/**
 * Returns batches of these lengths from offset 0 on. A negative length is a batch that is not
 * delivered.
 */
function logOf(...lengths: number[]) {
  let next = 0
  return lengths.map(length => ({
    first: next,
    last: (next += Math.abs(length)) - 1,
    isDeliverable: length > 0,
  }))
}

function queueOf(log, overrides = {}, stored = { startOffset: 0, batches: [] }) {
  const settings = { ...defaults, ...overrides }
  const poison = []
  const window = new ShareWindow(
    stored,
    () => settings,
    run => poison.push([run.first, run.last]),
  )
  return {
    window,
    settings,
    poison,
    take(memberId: string, demand = {}, nowMs = 0) {
      const offset = window.nextOffset
      const batches = log.filter(({ last }) => last >= offset)
      const whole = {
        maxRecords: 500,
        isStrict: false,
        batchSize: 500,
        hasRecords: false,
        ...demand,
      }
      return window.acquire(memberId, { offset, batches }, whole, nowMs).ranges.map(Object.values)
    },
    acknowledge: (memberId: string, first: number, last: number, type: number, nowMs = 0) =>
      window.acknowledge(memberId, [{ first, last, type }], false, nowMs).errorCode,
  }
}

describe('acquiring', () => {
  test('a started batch is delivered in full, unless the limit is strict', () => {
    const { take } = queueOf(logOf(10, 10, 10, 10))
    expect(take('a', { maxRecords: 11 })).toEqual([[0, 19, 1]])
    expect(take('b', { maxRecords: 11, isStrict: true })).toEqual([[20, 30, 1]])
    expect(take('c', { maxRecords: 1 })).toEqual([[31, 39, 1]])
  })

  test('ranges are split at the first batch boundary beyond the batch size', () => {
    expect(queueOf(logOf(3, 3, 3, 9, 1)).take('a', { batchSize: 5 })).toEqual([
      [0, 5, 1],
      [6, 17, 1],
      [18, 18, 1],
    ])
  })

  test('one record that is held keeps the window from moving, and a full window still delivers again', () => {
    const { take, acknowledge, window } = queueOf(logOf(50, 50, 50), {
      partitionMaxRecordLocks: 100,
    })
    expect(take('a')).toEqual([[0, 99, 1]])
    acknowledge('a', 1, 99, accept)
    expect(take('b')).toEqual([])
    acknowledge('a', 0, 0, release)
    expect(take('b')).toEqual([[0, 0, 2]])
    acknowledge('b', 0, 0, accept)
    expect([window.startOffset, take('b')]).toEqual([100, [[100, 149, 1]]])
  })

  test('offsets without records use no window capacity, and may be acknowledged with their neighbors', () => {
    const log = [...logOf(2, -1), { first: 1e9, last: 1e9 + 1, isDeliverable: true }]
    const { take, acknowledge, window } = queueOf(log, { partitionMaxRecordLocks: 100 })
    expect(take('a')).toEqual([
      [0, 1, 1],
      [1e9, 1e9 + 1, 1],
    ])
    expect(acknowledge('a', 0, 1e9 + 1, accept)).toBe(NONE)
    expect(window.startOffset).toBe(1e9 + 2)
  })

  test('a giant batch is delivered in parts (bound: in-flight records per share partition)', () => {
    expect(queueOf(logOf(1e6)).take('a')).toEqual([[0, 2000 + excessLocksMax - 1, 1]])
  })

  test('one poison record among 500 is archived alone', () => {
    const { take, acknowledge, window, poison } = queueOf(logOf(500))
    const sizes = []
    for (let ranges = take('a'); ranges.length > 0; ranges = take('a')) {
      const crashes = ranges.some(([first, last]) => first <= 300 && 300 <= last)
      for (const [first, last] of ranges) acknowledge('a', first, last, crashes ? release : accept)
      sizes.push(ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0))
    }
    expect(sizes.slice(0, 7)).toEqual([500, 500, 500, 250, 250, 1, 1])
    expect([poison, window.startOffset]).toEqual([[[300, 300]], 500])
  })

  test('suspected poison records are not mixed with other records, of this partition or another', () => {
    const { take, acknowledge } = queueOf(logOf(1, 1), { deliveryCountLimit: 3 })
    for (const _ of [1, 2]) {
      take('a', { maxRecords: 1 })
      acknowledge('a', 0, 0, release)
    }
    expect(take('a', { hasRecords: true })).toEqual([])
    expect(take('a')).toEqual([[0, 0, 3]])
  })

  test('a limit that is lowered archives what has reached it', () => {
    const { take, acknowledge, settings, poison } = queueOf(logOf(1, 1))
    for (const _ of [1, 2]) {
      take('a', { maxRecords: 1 })
      acknowledge('a', 0, 0, release)
    }
    settings.deliveryCountLimit = 2
    expect([take('a'), poison]).toEqual([[[1, 1, 1]], [[0, 0]]])
  })
})

describe('acknowledging', () => {
  test('nothing applies if one offset is held by another member', () => {
    const { take, window } = queueOf(logOf(2, 2))
    take('a', { maxRecords: 1 })
    take('b')
    const ranges = [
      { first: 0, last: 0, type: accept },
      { first: 1, last: 2, type: accept },
    ]
    expect(window.acknowledge('a', ranges, false, 0)).toEqual({
      errorCode: INVALID_RECORD_STATE,
      errorMessage: expect.stringContaining('offset 2, and another member holds it'),
    })
    expect([window.lockCount, window.hasChanges]).toEqual([4, false])
  })

  test('offsets below the start are ignored, and those never delivered rejected', () => {
    const { take, acknowledge } = queueOf(logOf(3))
    expect(acknowledge('a', 0, 0, accept)).toBe(INVALID_RECORD_STATE)
    take('a')
    expect([
      acknowledge('a', 0, 0, accept),
      acknowledge('b', 0, 0, reject),
      acknowledge('a', 2, 3, accept),
    ]).toEqual([NONE, NONE, INVALID_REQUEST])
  })

  test('two members in one batch: the one that ends frees exactly its offsets (KAFKA-19953)', () => {
    const { take, window } = queueOf(logOf(9))
    for (const member of ['a', 'b', 'a']) take(member, { maxRecords: 3, isStrict: true })
    window.release('a')
    expect(take('c')).toEqual([
      [0, 2, 2],
      [6, 8, 2],
    ])
  })

  test('a renewed lock lasts from its renewal, if the group allows that', () => {
    const { take, acknowledge, window, settings } = queueOf(logOf(3))
    take('a')
    expect(acknowledge('a', 1, 1, renew, 600)).toBe(NONE)
    expect([window.expire(1000), window.nextExpiryMs]).toEqual([2, 1600])
    settings.renewAcknowledgeEnable = false
    expect(acknowledge('a', 1, 1, renew, 1200)).toBe(INVALID_RECORD_STATE)
  })

  test.each([
    ['is not a valid offset range', [[1, 0, [accept]]]],
    ['is not a valid offset range', [[-1, 0, [accept]]]],
    [
      'must start after 1',
      [
        [0, 1, [accept]],
        [1, 2, [accept]],
      ],
    ],
    ['has 0 types', [[0, 0, []]]],
    ['has 2 types', [[0, 2, [accept, accept]]]],
    ['unknown type 5', [[0, 1, [accept, 5]]]],
    ['unknown type -1', [[0, 0, [-1]]]],
    ['isRenewAck', [[0, 0, [renew]]]],
  ])('a malformed batch is rejected: %s', (words, rows) => {
    const batches = rows.map(([firstOffset, lastOffset, types]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes: types,
    }))
    expect(parseAcknowledgements(batches, false)).toContain(words)
  })
})

const member = fc.constantFrom('a', 'b', 'c')
const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('take'),
      member,
      maxRecords: fc.integer({ min: 1, max: 12 }),
      isStrict: fc.boolean(),
      batchSize: fc.nat(8),
    }),
  },
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant('acknowledge'),
      member,
      skip: fc.nat(6),
      types: fc.array(fc.constantFrom(gap, accept, accept, release, release, reject, renew), {
        minLength: 1,
        maxLength: 5,
      }),
    }),
  },
  fc.record({ kind: fc.constant('close'), member }),
  fc.record({ kind: fc.constant('wait'), ms: fc.nat(900) }),
  fc.record({ kind: fc.constant('delete'), below: fc.nat(30) }),
  fc.record({ kind: fc.constant('failOver') }),
)

/** The model keeps one entry for each offset, and a store that gets the window's changes. */
class Model {
  nowMs = 0
  store = { startOffset: 0, byOffset: new Map() }

  constructor(log, settings) {
    this.log = log
    this.settings = settings
    this.records = log.flatMap(({ first, last, isDeliverable }) =>
      Array.from({ length: last - first + 1 }, () => ({
        state: available,
        count: 0,
        isDeliverable,
      })),
    )
    this.queue = queueOf(log, settings)
  }

  take({ member: memberId, ...demand }) {
    const ranges = this.queue.take(memberId, demand, this.nowMs)
    let count = 0
    for (const [first, last, deliveryCount] of ranges) {
      for (const record of this.records.slice(first, last + 1)) {
        assert.deepEqual(
          [record.state, record.count + 1, record.isDeliverable],
          [available, deliveryCount, true],
        )
        Object.assign(record, {
          state: acquired,
          count: deliveryCount,
          memberId,
          untilMs: this.nowMs + 1000,
        })
        count++
      }
    }
    assert.ok(!demand.isStrict || count <= demand.maxRecords)
    return ranges
  }

  /** The batch begins near the member's first lock, so it is often right and often partly wrong. */
  acknowledge({ member: memberId, skip, types }) {
    const holds = record => record?.state === acquired && record.memberId === memberId
    const firstOffset = this.records.findIndex(holds) + Math.max(skip - 3, 0)
    const named = this.records.slice(firstOffset, firstOffset + types.length)
    if (firstOffset < this.queue.window.startOffset || named.some(each => !each.isDeliverable))
      return
    const batch = {
      firstOffset,
      lastOffset: firstOffset + types.length - 1,
      acknowledgeTypes: types,
    }
    const { errorCode } = this.queue.window.acknowledge(
      memberId,
      parseAcknowledgements([batch], true),
      false,
      this.nowMs,
    )
    assert.equal(errorCode === NONE, named.length === types.length && named.every(holds))
    if (errorCode !== NONE) return
    for (const [at, record] of named.entries()) {
      if (types[at] === renew) record.untilMs = this.nowMs + 1000
      else if (types[at] === release) this.release(each => each === record)
      else record.state = types[at] === accept ? acknowledged : archived
    }
  }

  close({ member: memberId }) {
    this.queue.window.release(memberId)
    this.release(record => record.memberId === memberId)
  }

  wait({ ms }) {
    this.nowMs += ms
    this.queue.window.expire(this.nowMs)
    this.release(record => record.untilMs <= this.nowMs)
  }

  delete({ below }) {
    this.queue.window.advanceStartOffset(below)
    for (const record of this.records.slice(0, below)) record.state = archived
  }

  failOver() {
    const { startOffset, byOffset } = this.store
    const batches = [...byOffset.values()]
      .filter(each => each.firstOffset >= startOffset)
      .toSorted((a, b) => a.firstOffset - b.firstOffset)
    this.queue = queueOf(this.log, this.settings, { startOffset, batches })
    for (const record of this.records.filter(({ state }) => state === acquired))
      Object.assign(record, { state: available, count: record.count - 1 })
  }

  release(isMeant) {
    for (const record of this.records.filter(each => each.state === acquired && isMeant(each)))
      record.state = record.count < this.settings.deliveryCountLimit ? available : archived
  }

  storeAndCompare() {
    const { window } = this.queue
    const { startOffset, batches } = window.takeChanges(false)
    this.store.startOffset = startOffset
    for (const batch of batches) {
      for (let offset = batch.firstOffset; offset <= batch.lastOffset; offset++)
        this.store.byOffset.set(offset, { ...batch, firstOffset: offset, lastOffset: offset })
    }
    const wrong = this.records.findIndex(({ state, count, isDeliverable }, offset) => {
      if (!isDeliverable) return false
      if (offset < startOffset) return state !== acknowledged && state !== archived
      const run = window.runs.find(({ last }) => last >= offset)
      return run.state !== state || run.deliveryCount !== count
    })
    assert.equal(wrong, -1)
  }
}

test('the runs match a per-offset model, also across failovers, and every record is eventually finished', async () => {
  const lengths = fc.array(fc.integer({ min: -2, max: 9 }).filter(Boolean), {
    minLength: 5,
    maxLength: 15,
  })
  const settings = fc.record({
    deliveryCountLimit: fc.integer({ min: 2, max: 6 }),
    partitionMaxRecordLocks: fc.integer({ min: 4, max: 40 }),
  })
  const property = fc.property(
    lengths,
    settings,
    fc.array(step, { size: 'max', maxLength: 60 }),
    (all, limits, steps) => {
      const model = new Model(logOf(...all), limits)
      for (const each of steps) {
        model[each.kind](each)
        model.storeAndCompare()
      }
      model.wait({ ms: 1000 })
      for (let round = 0; model.queue.window.startOffset < model.records.length; round++) {
        expect(round).toBeLessThanOrEqual(model.records.length)
        for (const [first, last] of model.take({ member: 'a' }))
          model.queue.acknowledge('a', first, last, accept)
      }
    },
  )
  await fc.assert(property, { seed: 932, numRuns: 100 })
})
