import type { BrokerEpoch, BrokerId } from '@trimaran/common'
import type { PartitionImage } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import {
  type LeaderContext,
  LeaderState,
  type LeaderStateOptions,
} from '../src/leader/leader-state.ts'

const image = (overrides: Partial<PartitionImage> = {}): PartitionImage => ({
  partition: 0,
  replicas: [1, 2, 3],
  isr: [1, 2, 3],
  addingReplicas: [],
  removingReplicas: [],
  leader: 1,
  leaderEpoch: 5,
  partitionEpoch: 10,
  recovering: false,
  ...overrides,
})

const lagTimeMaxMs = 30_000

interface Setup extends Partial<Omit<LeaderStateOptions, 'image' | 'context'>> {
  readonly broker?: LeaderContext['broker']
  readonly commitLimit?: LeaderContext['commitLimit']
  readonly image?: Partial<PartitionImage>
  readonly fenced?: ReadonlySet<BrokerId>
}

function leaderOf(setup: Setup = {}): LeaderState {
  const { image: overrides, fenced, broker, commitLimit, ...options } = setup
  return new LeaderState({
    context: {
      selfId: 1,
      lagTimeMaxMs,
      commitLimit,
      broker:
        broker ??
        (brokerId => ({
          epoch: epochOf(brokerId),
          fenced: fenced?.has(brokerId) ?? false,
          inControlledShutdown: false,
        })),
    },
    image: image(overrides),
    logEndOffset: 10,
    durableEndOffset: 10,
    highWatermark: 5,
    minInsyncReplicas: 2,
    nowMs: 0,
    ...options,
  })
}

const epochOf = (brokerId: BrokerId): BrokerEpoch => 100 + brokerId

/** A partition epoch above all others here: the follower knows every change of the partition. */
const newest = 1_000

function fetched(
  leader: LeaderState,
  brokerId: BrokerId,
  fetchOffset: number,
  nowMs = 0,
  partitionEpoch = newest,
  brokerEpoch = epochOf(brokerId),
): boolean {
  return leader.onFollowerFetch(
    brokerId,
    { brokerEpoch, partitionEpoch, fetchOffset, logStartOffset: 0 },
    nowMs,
  )
}

const respond = (
  isr: readonly number[],
  partitionEpoch = 11,
  errorCode: number = errorCodes.NONE,
) => ({
  errorCode,
  leaderEpoch: 5,
  partitionEpoch,
  isr,
})

const rejected = respond([], -1, errorCodes.INELIGIBLE_REPLICA)

/** Returns a leader whose followers have both fetched at the end of its log. */
function caughtUp(setup?: Setup): LeaderState {
  const leader = leaderOf(setup)
  for (const brokerId of [2, 3]) fetched(leader, brokerId, 10)
  return leader
}

test('the high watermark moves when the last member of the ISR has fetched past it in this epoch', () => {
  const leader = leaderOf()
  expect(leader.highWatermark).toBe(5)
  fetched(leader, 2, 10)
  expect(leader.highWatermark).toBe(5)
  fetched(leader, 3, 8)
  expect(leader.highWatermark).toBe(8)
  fetched(leader, 3, 10)
  expect(leader.highWatermark).toBe(10)
})

test('the high watermark never falls, even when a follower comes back with less', () => {
  const leader = caughtUp()
  fetched(leader, 3, 0, 1, newest, 500)
  expect(leader.highWatermark).toBe(10)
})

test('the high watermark does not advance while the ISR is smaller than the effective minimum (B06)', () => {
  const leader = leaderOf({ image: { isr: [1] } })
  leader.onAppend(20, 20, 1)
  expect(leader.highWatermark).toBe(5)
  leader.setMinInsyncReplicas(1, 2)
  expect(leader.highWatermark).toBe(20)
})

test('the effective minimum is at most the replication factor', () => {
  const leader = leaderOf({ image: { replicas: [1], isr: [1] }, minInsyncReplicas: 3 })
  expect(leader.effectiveMinIsr).toBe(1)
  expect(leader.hasEnoughReplicas).toBe(true)
  expect(leader.highWatermark).toBe(10)
})

const moving = { replicas: [2, 3, 1], addingReplicas: [2, 3], removingReplicas: [1], isr: [1] }

test('a sole replica keeps committing while it is being moved', () => {
  const leader = leaderOf({ image: moving })
  expect(leader.hasEnoughReplicas).toBe(true)
  expect(leader.highWatermark).toBe(10)
})

test('a reassignment does not lower the minimum of a partition that had enough replicas', () => {
  const leader = leaderOf({ image: { ...moving, addingReplicas: [2], removingReplicas: [3, 1] } })
  expect(leader.hasEnoughReplicas).toBe(false)
  expect(leader.highWatermark).toBe(5)
})

test('a moving replica does not commit past an ELR that an older controller has kept', () => {
  expect(leaderOf({ image: { ...moving, elr: [2] } }).highWatermark).toBe(5)
})

test('after an ISR shrink, a moving replica commits only once the metadata shows no ELR', () => {
  const leader = leaderOf({ image: { ...moving, isr: [1, 2] } })
  const nowMs = 2 * lagTimeMaxMs
  leader.tick(nowMs)
  const response = { errorCode: errorCodes.NONE, isr: [1], leaderEpoch: 5, partitionEpoch: 11 }
  expect(leader.onResponse(leader.takeProposal(), response, true, nowMs)).toBe('committed')
  expect(leader.highWatermark).toBe(5)
  leader.onMetadata(image({ ...moving, partitionEpoch: 11 }), nowMs)
  expect(leader.highWatermark).toBe(10)
})

test('a leader counts its own log only as far as it is durable', () => {
  const leader = leaderOf({ image: { replicas: [1], isr: [1] }, minInsyncReplicas: 1 })
  leader.onAppend(20, 10, 1)
  expect(leader.highWatermark).toBe(10)
  leader.onWrittenOrSynced(20, 2)
  expect(leader.highWatermark).toBe(20)
})

test('a replica that is unresponsive for the lag time is removed, and counts until the controller agrees', () => {
  const leader = caughtUp()
  leader.onAppend(20, 20, 100)
  fetched(leader, 2, 20, 101)
  leader.tick(100 + lagTimeMaxMs)
  expect(leader.isrState.kind).toBe('committed')
  leader.tick(101 + lagTimeMaxMs)
  expect(leader.isrState).toMatchObject({ kind: 'pendingShrink', removing: new Set([3]) })
  expect(leader.highWatermark).toBe(10)
  const proposal = leader.takeProposal()
  expect(proposal).toEqual({
    leaderEpoch: 5,
    partitionEpoch: 10,
    newIsr: [
      { brokerId: 1, brokerEpoch: -1 },
      { brokerId: 2, brokerEpoch: 102 },
    ],
    shrinkReason: { reason: 'lagging', lagMs: 30_001, lagRecords: 10 },
  })
  expect(leader.takeProposal()).toBeNull()
  expect(leader.onResponse(proposal!, respond([1, 2]), true, 200 + lagTimeMaxMs)).toBe('committed')
  expect(leader.highWatermark).toBe(20)
  expect(leader.partitionEpoch).toBe(11)
})

test('a replica that is always a little behind stays in the ISR', () => {
  const leader = leaderOf()
  fetched(leader, 3, 10)
  for (let nowMs = 0, end = 10; nowMs < 4 * lagTimeMaxMs; nowMs += 1_000) {
    fetched(leader, 3, end, nowMs)
    fetched(leader, 2, end, nowMs)
    end += 5
    leader.onAppend(end, end, nowMs + 1)
    // Each fetch begins at the leader's log end of the fetch before, never at the present one.
    leader.tick(nowMs + 2)
  }
  expect(leader.isrState.kind).toBe('committed')
})

test('under sustained load, a replica a few fetches behind stays in the ISR, and one that falls behind is removed', () => {
  const leader = leaderOf()
  for (let second = 0; second < 300 && leader.isrState.kind === 'committed'; second++) {
    const nowMs = second * 1_000
    leader.onAppend(40 + second * 10, 40 + second * 10, nowMs)
    fetched(leader, 2, 10 + second * 10, nowMs)
    fetched(leader, 3, 10 + second * 5, nowMs)
    leader.tick(nowMs)
  }
  expect(leader.isrState).toHaveProperty('removing', new Set([3]))
})

test('a caught-up replica of a long-idle partition does not lag the moment something is appended', () => {
  const leader = caughtUp()
  const laterMs = 100 * lagTimeMaxMs
  leader.onAppend(11, 11, laterMs)
  leader.tick(laterMs + 1)
  expect(leader.isrState.kind).toBe('committed')
})

test('a member of the ISR that never fetches in a new epoch leaves after the lag time', () => {
  const leader = leaderOf()
  fetched(leader, 2, 10)
  leader.tick(lagTimeMaxMs + 1)
  expect(leader.isrState).toMatchObject({ kind: 'pendingShrink', removing: new Set([3]) })
})

test('a replica that catches up joins the ISR only after the controller agrees, and counts from the proposal on', () => {
  const leader = leaderOf({ image: { isr: [1, 2] } })
  fetched(leader, 2, 10)
  expect(leader.highWatermark).toBe(10)
  fetched(leader, 3, 10)
  expect(leader.isrState).toMatchObject({ kind: 'pendingExpand', adding: 3 })
  leader.onAppend(12, 12, 1)
  fetched(leader, 2, 12, 1)
  expect(leader.highWatermark).toBe(10)
  const proposal = leader.takeProposal()!
  expect(leader.onResponse(proposal, respond([1, 2, 3]), true, 2)).toBe('committed')
  expect(leader.isrState).toEqual({ kind: 'committed', isr: new Set([1, 2, 3]) })
  fetched(leader, 3, 12, 3)
  expect(leader.highWatermark).toBe(12)
})

test('a replica does not join the ISR because the high watermark waits for an fsync', () => {
  const leader = leaderOf({ image: { isr: [1, 2] }, commitLimit: () => 5 })
  fetched(leader, 2, 10)
  expect(leader.highWatermark).toBe(5)
  fetched(leader, 3, 5)
  expect(leader.takeProposal()).toBeNull()
  fetched(leader, 3, 10)
  expect(leader.isrState).toMatchObject({ kind: 'pendingExpand', adding: 3 })
})

test('a replica that joins below the log end gets the full lag time (P30)', () => {
  const leader = leaderOf({ image: { isr: [1, 2] }, highWatermark: 10 })
  const joinMs = 2 * lagTimeMaxMs
  fetched(leader, 3, 0)
  leader.onAppend(11, 10, joinMs)
  fetched(leader, 2, 11, joinMs)
  fetched(leader, 3, 10, joinMs)
  expect(leader.takeProposal()?.newIsr).toHaveLength(3)
  leader.onMetadata(image({ partitionEpoch: 11 }), joinMs)
  leader.tick(joinMs + lagTimeMaxMs)
  expect(leader.takeProposal()).toBeNull()
  leader.tick(joinMs + lagTimeMaxMs + 1)
  expect(leader.takeProposal()?.shrinkReason).toMatchObject({ lagMs: lagTimeMaxMs + 1 })
})

test('a replica that loses its log on its way into the ISR leaves it again immediately', () => {
  const leader = caughtUp({ image: { isr: [1, 2] } })
  const joining = leader.takeProposal()!
  fetched(leader, 3, 0, 1)
  expect(leader.onResponse(joining, respond([1, 2, 3]), true, 2)).toBe('committed')
  expect(leader.takeProposal()?.newIsr.map(({ brokerId }) => brokerId)).toEqual([1, 2])
})

test('a replica that has left the ISR comes back only with a fetch that was sent after that', () => {
  const leader = leaderOf({ image: { isr: [1, 2, 3] } })
  fetched(leader, 2, 10, 0, 10)
  fetched(leader, 3, 10, 0, 10)
  // Replica 3 has requested this itself, since it is about to lose its log. The leader believes it
  // in sync.
  leader.onMetadata(image({ isr: [1, 2], partitionEpoch: 11 }), 1)
  leader.tick(2)
  expect(leader.takeProposal()).toBe(null)
  fetched(leader, 3, 10, 3, 10)
  expect(leader.takeProposal(), 'a fetch that was long on its way').toBe(null)
  fetched(leader, 3, 10, 4, 11)
  expect(leader.takeProposal()?.newIsr.map(({ brokerId }) => brokerId)).toEqual([1, 2, 3])
})

test('a replica that has left the ELR joins only with a later fetch', () => {
  const fenced = new Set([3])
  const leader = leaderOf({ image: { isr: [1, 2], elr: [3] }, fenced })
  fetched(leader, 3, 10, 0, 10)
  // The log of replica 3 is corrupt. It has requested to leave the ELR, and is then rebuilt.
  leader.onMetadata(image({ isr: [1, 2], partitionEpoch: 11 }), 1)
  fenced.clear()
  leader.tick(2)
  expect(leader.takeProposal()).toBe(null)
  fetched(leader, 3, 10, 3, 11)
  expect(leader.takeProposal()?.newIsr.map(({ brokerId }) => brokerId)).toEqual([1, 2, 3])
})

test('a replica whose time in the ELR the leader never saw joins only with a later fetch', () => {
  const fenced = new Set<BrokerId>()
  const leader = leaderOf({ image: { isr: [1, 2] }, fenced })
  leader.tick(lagTimeMaxMs + 1)
  const proposal = leader.takeProposal()!
  const granted = { errorCode: errorCodes.NONE, leaderEpoch: 0, partitionEpoch: 11, isr: [1] }
  leader.onResponse(proposal, { ...granted, leaderEpoch: leader.leaderEpoch }, true, 0)
  // Replica 2 knows that it is in the ELR, but the leader does not. It is fenced briefly, and then
  // its log is corrupted.
  fenced.add(2)
  fetched(leader, 2, 10, 1, 11)
  leader.onMetadata(image({ isr: [1], partitionEpoch: 12 }), 2)
  fenced.clear()
  leader.tick(3)
  expect(leader.takeProposal()).toBe(null)
  fetched(leader, 2, 10, 4, 12)
  expect(leader.takeProposal()?.newIsr.map(({ brokerId }) => brokerId)).toEqual([1, 2])
})

test('a replica that left before the leader learned of its election joins only with a later fetch', () => {
  const leader = leaderOf({ image: { isr: [1, 2], partitionEpoch: 12 } })
  fetched(leader, 3, 10, 0, 11)
  expect(leader.takeProposal()).toBe(null)
  fetched(leader, 3, 10, 1, 12)
  expect(leader.takeProposal()?.newIsr.map(({ brokerId }) => brokerId)).toEqual([1, 2, 3])
})

test('a replica in the ISR that has lost its log leaves it immediately', () => {
  const leader = caughtUp({ image: { isr: [1, 2, 3] } })
  fetched(leader, 3, 0, 1)
  expect(leader.takeProposal()?.newIsr.map(({ brokerId }) => brokerId)).toEqual([1, 2])
})

test('a replica below the high watermark does not join', () => {
  const leader = leaderOf({ image: { isr: [1, 2] } })
  fetched(leader, 2, 10)
  fetched(leader, 3, 9)
  expect(leader.isrState.kind).toBe('committed')
})

test('a replica below the start of the epoch does not join a leader with an old high watermark (B04)', () => {
  const leader = leaderOf({ image: { isr: [1, 2] } })
  fetched(leader, 3, 5)
  expect(leader.isrState.kind).toBe('committed')
  fetched(leader, 3, 10)
  expect(leader.isrState.kind).toBe('pendingExpand')
})

test('a fenced replica joins once it is unfenced (B08)', () => {
  const fenced = new Set([3])
  const leader = leaderOf({ image: { isr: [1, 2] }, fenced })
  fetched(leader, 3, 10)
  expect(leader.isrState.kind).toBe('committed')
  fenced.clear()
  leader.tick(1)
  expect(leader.isrState.kind).toBe('pendingExpand')
})

test('a fetch from an earlier incarnation does not count (B09)', () => {
  const leader = leaderOf({ image: { isr: [1, 2] } })
  expect(fetched(leader, 3, 3, 0, newest, 200)).toBe(true)
  expect(fetched(leader, 3, 10)).toBe(false)
  expect(leader.followerProgress.find(({ brokerId }) => brokerId === 3)?.logEndOffset).toBe(3)
  // The newer incarnation is not in the metadata yet.
  fetched(leader, 3, 10, 0, newest, 200)
  expect(leader.isrState.kind).toBe('committed')
})

test('a proposal carries the incarnations that the leader saw', () => {
  const leader = caughtUp({ image: { isr: [1, 2] } })
  expect(leader.takeProposal()?.newIsr).toEqual([
    { brokerId: 1, brokerEpoch: -1 },
    { brokerId: 2, brokerEpoch: 102 },
    { brokerId: 3, brokerEpoch: 103 },
  ])
})

test('a rejected change rolls back to the committed ISR', () => {
  const leader = caughtUp({ image: { isr: [1, 2] } })
  leader.onAppend(12, 12, 1)
  fetched(leader, 2, 12, 1)
  const proposal = leader.takeProposal()!
  expect(leader.onResponse(proposal, rejected, true, 2 + lagTimeMaxMs)).toBe('rejected')
  expect(leader.isrState).toEqual({ kind: 'committed', isr: new Set([1, 2]) })
  expect(leader.highWatermark).toBe(12)
})

test('a rejection settles nothing while an earlier attempt may still be accepted', () => {
  const leader = leaderOf({ image: { isr: [1, 2] } })
  fetched(leader, 3, 10)
  const proposal = leader.takeProposal()!
  expect(leader.onResponse(proposal, rejected, false, 1)).toBe('retry')
  expect(leader.isrState.kind).toBe('pendingExpand')
})

test('a rejection settles a proposal when the incarnation that was to join is over', () => {
  let epoch = epochOf(3)
  const broker = () => ({ epoch, fenced: false, inControlledShutdown: false })
  const leader = leaderOf({ image: { isr: [1, 2] }, broker })
  fetched(leader, 3, 10)
  const proposal = leader.takeProposal()!
  epoch++
  expect(leader.onResponse(proposal, rejected, false, 1)).toBe('rejected')
})

test('a rejected shrink rolls back immediately: a smaller ISR that comes true later is harmless', () => {
  const leader = leaderOf()
  fetched(leader, 2, 10)
  leader.tick(lagTimeMaxMs + 1)
  const proposal = leader.takeProposal()!
  expect(leader.onResponse(proposal, rejected, false, 1)).toBe('rejected')
})

test.each([
  'INVALID_UPDATE_VERSION',
  'FENCED_LEADER_EPOCH',
  'NOT_CONTROLLER',
  'UNKNOWN_TOPIC_ID',
  'STALE_BROKER_EPOCH',
] as const)('%s leaves the outcome open: the joining replica continues counting', name => {
  const leader = leaderOf({ image: { isr: [1, 2] } })
  fetched(leader, 3, 10)
  const proposal = leader.takeProposal()!
  expect(leader.onResponse(proposal, respond([], -1, errorCodes[name]), true, 1)).toBe('retry')
  expect(leader.isrState.kind).toBe('pendingExpand')
})

test('metadata before the response settles the change, and the response is stale (B11)', () => {
  const leader = leaderOf({ image: { isr: [1, 2] } })
  fetched(leader, 3, 10)
  const proposal = leader.takeProposal()!
  leader.onMetadata(image({ isr: [1, 2, 3], partitionEpoch: 11 }), 1)
  expect(leader.isrState).toEqual({ kind: 'committed', isr: new Set([1, 2, 3]) })
  expect(leader.onResponse(proposal, respond([1, 2]), true, 2)).toBe('stale')
  expect(leader.isrState.isr).toEqual(new Set([1, 2, 3]))
})

test('the response before the metadata settles the change, and the same metadata changes nothing (B11)', () => {
  const leader = leaderOf({ image: { isr: [1, 2] } })
  fetched(leader, 3, 10)
  leader.onResponse(leader.takeProposal()!, respond([1, 2, 3]), true, 1)
  leader.onMetadata(image({ isr: [1, 2], partitionEpoch: 10 }), 2)
  expect(leader.isrState.isr).toEqual(new Set([1, 2, 3]))
  leader.onMetadata(image({ isr: [1, 2, 3], partitionEpoch: 11 }), 3)
  expect(leader.isrState).toEqual({ kind: 'committed', isr: new Set([1, 2, 3]) })
})

test('a fenced member leaves the ISR through the metadata, and the high watermark advances', () => {
  const leader = leaderOf()
  fetched(leader, 2, 10)
  expect(leader.highWatermark).toBe(5)
  leader.onMetadata(image({ isr: [1, 2], partitionEpoch: 11 }), 1)
  expect(leader.highWatermark).toBe(10)
})

test('one ISR change is pending at a time', () => {
  const leader = leaderOf({ image: { isr: [1] }, minInsyncReplicas: 1 })
  fetched(leader, 2, 10)
  expect(leader.takeProposal()?.newIsr.map(({ brokerId }) => brokerId)).toEqual([1, 2])
  fetched(leader, 3, 10)
  leader.tick(1)
  expect(leader.takeProposal()).toBeNull()
  leader.onMetadata(image({ isr: [1, 2], partitionEpoch: 11 }), 2)
  leader.tick(3)
  expect(leader.takeProposal()?.newIsr.map(({ brokerId }) => brokerId)).toEqual([1, 2, 3])
})

test('a replica about to join is waited for, so that it does not chase the high watermark forever', () => {
  const fenced = new Set([3])
  const leader = caughtUp({ image: { isr: [1, 2] }, fenced })
  leader.onAppend(20, 20, 1)
  fenced.clear()
  fetched(leader, 2, 20, 2)
  expect(leader.highWatermark).toBe(10)
  fetched(leader, 3, 20, 3)
  expect(leader.highWatermark).toBe(20)
})

test('a replica that stopped on its way into the ISR is waited for no longer than the lag time', () => {
  const fenced = new Set([3])
  const leader = caughtUp({ image: { isr: [1, 2] }, fenced })
  leader.onAppend(20, 20, 1)
  fenced.clear()
  fetched(leader, 2, 20, 2)
  expect(leader.highWatermark).toBe(10)
  fenced.add(3)
  leader.tick(3)
  expect(leader.highWatermark).toBe(20)
})

test('a fetch from a broker that is not a replica does not count', () => {
  const leader = leaderOf()
  expect(fetched(leader, 9, 10)).toBe(false)
})

test('a leader outside of its ISR, or that truncates, is a broken invariant', () => {
  expect(() => leaderOf({ image: { isr: [2, 3] } })).toThrow('the leader is not in the ISR')
  expect(() => leaderOf().onAppend(9, 9, 0)).toThrow('must not truncate')
})
