import { emptyBytes } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import type { ReplicaFetchResult } from '../src/channels.ts'
import { findDivergingEpoch, endOffsetAtLeader, type EpochView } from '../src/epoch-ends.ts'
import { FollowerState } from '../src/follower/follower-state.ts'

/** A log of one-record batches, with the epoch and the writer of each record. */
class ModelLog implements EpochView {
  readonly logStartOffset = 0
  records: readonly { readonly epoch: number; readonly writer: string }[]

  constructor(records: readonly { readonly epoch: number; readonly writer: string }[]) {
    this.records = records
  }

  get logEndOffset(): number {
    return this.records.length
  }
  get latestEpoch(): number {
    return this.records.at(-1)?.epoch ?? -1
  }
  endOffsetForEpoch(epoch: number): { epoch: number; endOffset: number } {
    if (epoch < 0 || epoch > this.latestEpoch) return { epoch: -1, endOffset: -1 }
    const known = this.records.filter(record => record.epoch <= epoch)
    if (known.length === 0) return { epoch: -1, endOffset: -1 }
    return { epoch: known.at(-1)!.epoch, endOffset: known.length }
  }
}

/** The epochs of a leader that has appended nothing since its election. */
const inEpoch = (leaderEpoch: number, log: EpochView): EpochView => ({
  logStartOffset: log.logStartOffset,
  logEndOffset: log.logEndOffset,
  latestEpoch: leaderEpoch,
  endOffsetForEpoch: epoch =>
    endOffsetAtLeader(epoch, log, { leaderEpoch, epochStartOffset: log.logEndOffset }),
})

/** All logs of at most `length` records whose epochs ascend and may repeat. */
function histories(length: number, epochs: readonly number[]): number[][] {
  const all: number[][] = [[]]
  for (let grown = all, size = 0; size < length; size++) {
    grown = grown.flatMap(history =>
      epochs.filter(epoch => epoch >= (history.at(-1) ?? 0)).map(epoch => [...history, epoch]),
    )
    all.push(...grown)
  }
  return all
}

/**
 * An epoch has one leader, so records of one epoch at one offset are the same: the writer is the
 * epoch's leader.
 */
const withWriters = (epochs: readonly number[]): ModelLog =>
  new ModelLog(epochs.map(epoch => ({ epoch, writer: `leader of ${epoch}` })))

/**
 * True if two replicas can have these logs: an epoch that is in both begins at the same offset,
 * after the same records.
 */
function canCoexist(one: readonly number[], other: readonly number[]): boolean {
  for (const epoch of new Set(one)) {
    if (!other.includes(epoch)) continue
    const from = one.indexOf(epoch)
    if (other.indexOf(epoch) !== from) return false
    if (one.slice(0, from).join() !== other.slice(0, from).join()) return false
  }
  return true
}

function commonPrefix(one: readonly number[], other: readonly number[]): number {
  let length = 0
  while (length < one.length && length < other.length && one[length] === other[length]) length++
  return length
}

/** Runs one fetch after the other between leader and follower, until the follower may append. */
function truncate(follower: ModelLog, leader: ModelLog): { truncatedTo: number; rounds: number } {
  const core = new FollowerState(1, 9)
  for (let rounds = 0; rounds <= 8; rounds++) {
    const requested = core.nextFetch(follower)
    const left = findDivergingEpoch(
      requested.fetchOffset,
      requested.lastFetchedEpoch,
      inEpoch(9, leader),
    )
    const isOutside = left === 'unknown' || (!left && requested.fetchOffset > leader.logEndOffset)
    const result: ReplicaFetchResult = {
      topicId: 't',
      partition: 0,
      errorCode: isOutside ? errorCodes.OFFSET_OUT_OF_RANGE : errorCodes.NONE,
      leaderEpoch: 9,
      highWatermark: leader.logEndOffset,
      logStartOffset: 0,
      diverging: left === 'unknown' ? null : left,
      records: emptyBytes,
    }
    const action = core.decide(requested, result, follower)
    if (action.kind === 'append') return { truncatedTo: follower.logEndOffset, rounds }
    if (action.kind === 'restart') follower.records = []
    else if (action.kind === 'truncate')
      follower.records = follower.records.slice(0, action.toOffset)
    else throw new Error(`a follower that ${action.kind}s does not come to an end`)
  }
  throw new Error('truncation did not come to an end')
}

test('truncation ends at the last record that both logs have, for all histories of 4 records in 3 epochs', () => {
  const all = histories(4, [1, 2, 3])
  let pairs = 0
  for (const followerEpochs of all) {
    for (const leaderEpochs of all) {
      if (!canCoexist(followerEpochs, leaderEpochs)) continue
      pairs++
      const { truncatedTo } = truncate(withWriters(followerEpochs), withWriters(leaderEpochs))
      const agreed = commonPrefix(followerEpochs, leaderEpochs)
      // P8: no record that the leader is missing stays. P7: records that both have are never
      // truncated.
      expect([followerEpochs, leaderEpochs, truncatedTo]).toEqual([
        followerEpochs,
        leaderEpochs,
        agreed,
      ])
    }
  }
  expect(pairs).toBeGreaterThan(600)
})

test('two fast failovers without a common latest epoch need more than one round (B02)', () => {
  // KIP-279: each led once while the other was away.
  const { truncatedTo, rounds } = truncate(withWriters([1, 1, 2, 4]), withWriters([1, 1, 1, 3, 5]))
  expect(truncatedTo).toBe(2)
  expect(rounds).toBeGreaterThanOrEqual(2)
})

test('a follower never truncates to its high watermark: records that the leader has are kept (B01)', () => {
  expect(truncate(withWriters([1, 1, 1]), withWriters([1, 1, 1, 1])).truncatedTo).toBe(3)
})

test('a response for another position or epoch is discarded (B17)', () => {
  const log = withWriters([1, 1])
  const core = new FollowerState(1, 9)
  const requested = core.nextFetch(log)
  const result: ReplicaFetchResult = {
    topicId: 't',
    partition: 0,
    errorCode: errorCodes.NONE,
    leaderEpoch: 9,
    highWatermark: 2,
    logStartOffset: 0,
    diverging: { epoch: 0, endOffset: 0 },
    records: emptyBytes,
  }
  expect(core.decide({ ...requested, fetchOffset: 1 }, result, log).kind).toBe('discard')
  expect(core.decide({ ...requested, currentLeaderEpoch: 8 }, result, log).kind).toBe('discard')
  expect(core.decide(requested, { ...result, leaderEpoch: 8 }, log).kind).toBe('discard')
  expect(core.decide(requested, result, log).kind).not.toBe('discard')
})

test('a follower knows the high watermark as far as its log reaches, and never forgets it', () => {
  const core = new FollowerState(1, 9)
  expect(core.highWatermark(3, 10, 7)).toBe(7)
  expect(core.highWatermark(3, 5, 7)).toBe(5)
  expect(core.highWatermark(6, 5, 7)).toBe(6)
})

test('a response from another leader epoch truncates nothing, whatever its offsets', () => {
  const follower = new FollowerState(2, 5)
  const log = {
    logStartOffset: 0,
    logEndOffset: 10,
    latestEpoch: 5,
    endOffsetForEpoch: (epoch: number) => ({ epoch, endOffset: 10 }),
  }
  const respond = (leaderEpoch: number) =>
    follower.decide(
      follower.nextFetch(log),
      {
        topicId: 'topicAAAAAAAAAAAAAAAAA',
        partition: 0,
        errorCode: errorCodes.OFFSET_OUT_OF_RANGE,
        leaderEpoch,
        highWatermark: 3,
        logStartOffset: 3,
        diverging: null,
        records: new Uint8Array(0),
      },
      log,
    )
  expect(respond(4).kind).toBe('error')
  expect(respond(-1).kind).toBe('error')
  expect(respond(5)).toEqual({ kind: 'restart', atOffset: 3 })
})
