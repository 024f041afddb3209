import { expect, test } from 'vitest'
import { encode, Lab, type Parcel } from './lab.ts'

/** Node 1 leads epoch 1 and has committed its first entry. */
function start(options: Partial<ConstructorParameters<typeof Lab>[0]> = {}): Lab {
  const lab = new Lab({ voters: [1, 2, 3], ...options })
  lab.run(300)
  expect(lab.leaders()).toEqual([1])
  return lab
}

const fiveVoters = { voters: [1, 2, 3, 4, 5] }
const isPeerFetch = ({ message }: Parcel): boolean => message.fetchId < 0
const without =
  (...links: string[]) =>
  ({ from, to }: Parcel): boolean =>
    !links.includes(`${from}-${to}`) && !links.includes(`${to}-${from}`)

/** Takes the matching messages off the network, for the test to deliver later. */
function intercept(lab: Lab, matches: (parcel: Parcel) => boolean): Parcel[] {
  const { passes } = lab
  const held: Parcel[] = []
  lab.passes = parcel => {
    if (!matches(parcel)) return passes(parcel)
    held.push(parcel)
    return false
  }
  return held
}

/** Node 1 has an entry that its successor, node 2, lacks. Only node 3 reaches both. */
function startDiverged(): Lab {
  const lab = start()
  lab.passes = without('1-2', '1-3')
  lab.propose(1, 'lost')
  lab.elect(2, [3])
  lab.run(3500)
  lab.propose(2, 'kept')
  lab.passes = without('1-2')
  return lab
}

test.each([3, 4])('node %i fetches from a peer only while the leader does not respond', nodeId => {
  const lab = start({ observers: [4] })
  lab.passes = without(`1-${nodeId}`)
  lab.propose(1, 'a')
  lab.run(1600)
  expect(lab.trace).toContain(`${nodeId} committed 2=a end=3`)
  lab.passes = () => true
  lab.run(2000)
  const sent = intercept(lab, isPeerFetch)
  lab.run(10_000)
  expect(sent).toEqual([])
  expect(lab.state(nodeId).epoch).toBe(1)
})

test('a peer serves no uncommitted entries', () => {
  const lab = start(fiveVoters)
  lab.passes = without('1-5')
  lab.propose(1, 'a')
  lab.settle()
  lab.passes = without('1-3', '1-4', '1-5')
  lab.propose(1, 'b')
  lab.run(1900)
  expect(lab.drawLog(2)).toMatch(/1:a 1:b$/)
  expect(lab.drawLog(5)).toMatch(/1:a$/)
})

test('a lagging peer does not truncate an entry that the follower has acknowledged', () => {
  const lab = start()
  lab.passes = parcel => without('1-2')(parcel) && !(parcel.message.highWatermark > 2)
  lab.propose(1, 'a')
  lab.settle()
  expect([1, 3].map(id => lab.state(id).highWatermark)).toEqual([3, 2])
  lab.passes = without('1-2', '1-3')
  lab.run(1600)
  expect(lab.trace).toContainEqual(expect.stringMatching(/^3>2 fetchRequest/))
  expect(lab.drawLog(3)).toMatch(/1:a$/)
})

test.each([
  ['is unreachable', '2-5'],
  ['has lost the leader too', '1-2'],
])('a peer that %s is skipped', (_, link) => {
  const lab = start(fiveVoters)
  lab.passes = without('1-5', link, '2-3', '2-4')
  lab.propose(1, 'a')
  lab.run(3000)
  expect(lab.trace).toContain('5 committed 2=a end=3')
})

test('a former leader replaces its diverging entries, and ignores the late response of the leader', () => {
  const lab = startDiverged()
  const requests = intercept(
    lab,
    ({ to, from, message }) => from === 1 && to === 2 && message.kind === 'fetchRequest',
  )
  for (let ms = 0; ms < 6000 && !lab.drawLog(1).includes('kept'); ms += 10) lab.run(10)
  expect(lab.drawLog(1)).toBe(lab.drawLog(2))
  lab.passes = () => true
  lab.deliver(requests.at(-1))
  lab.settle()
  expect(lab.trace).toContainEqual(expect.stringMatching(/^2>1 fetchResponse.*diverging/))
  expect(lab.state(1).withdrawal).toBeNull()
})

test('a late response of a peer truncates nothing that the leader has sent since', () => {
  const lab = startDiverged()
  const late = intercept(lab, ({ message }) => message.outcome === 'diverging')
  lab.run(6000)
  // Node 1 receives the entries, but does not learn that they are committed.
  lab.passes = ({ to, message }) => {
    if (to === 1) Object.assign(message, { highWatermark: 2 })
    return !lab.drawLog(1).includes('kept')
  }
  lab.step(1, { kind: 'peerReachable', nodeId: 2 })
  lab.settle()
  lab.deliver(late.at(-1))
  expect(lab.drawLog(1)).toBe(lab.drawLog(2))
})

test('a snapshot download from a peer continues across pre-votes', () => {
  const lab = start({ limits: { snapshotChunkBytesMax: 16 } })
  lab.passes = without('1-3')
  lab.propose(1, 'a', 'b')
  lab.settle()
  const state = encode('state'.repeat(50))
  lab.step(2, { kind: 'saveSnapshot', state, endOffset: 3 })
  const chunks = intercept(lab, ({ message }) => message.kind === 'fetchSnapshotResponse')
  for (let ms = 0; ms < 20_000; ms += 300) {
    lab.run(300)
    for (const chunk of chunks.splice(0)) lab.deliver(chunk)
  }
  expect(lab.state(3).snapshot.state).toEqual(state)
  expect(lab.drawLog(3)).toBe('[3] 1:b')
})

test.each(['entries', 'notLeader'])(
  'the response %s of a peer does not end a pre-vote',
  outcome => {
    const lab = start()
    lab.crash(1)
    const held = intercept(lab, parcel => parcel.to === 3 && parcel.message.outcome === 'entries')
    lab.run(1500)
    lab.stand(3)
    lab.deliver({ ...held[0], message: { ...held[0].message, outcome } })
    expect(lab.state(3).role.kind).toBe('prospective')
  },
)

test('a peer that serves no peer fetches is polled at the normal rate, and causes no election', () => {
  const lab = start()
  let requestCount = 0
  lab.passes = parcel => {
    if (parcel.to === 2 && isPeerFetch(parcel)) requestCount++
    if (parcel.from === 2 && isPeerFetch(parcel))
      Object.assign(parcel.message, lab.state(2).notLeaderResponse(parcel.message.fetchId))
    return without('1-3')(parcel)
  }
  lab.run(11_000)
  expect(requestCount).toBeGreaterThan(30)
  expect(requestCount).toBeLessThanOrEqual(41)
  expect(lab.state(3).epoch).toBe(1)
})

test('a peer that is still fetching an older epoch reports no divergence', () => {
  const lab = start({ limits: { fetchResponseBytesMax: 1 } })
  lab.passes = without('1-3')
  lab.propose(1, 'a', 'b')
  lab.settle()
  lab.elect(2, [3])
  lab.passes = parcel =>
    without('1-2')(parcel) && !(parcel.from === 2 && parcel.message.baseOffset > 2)
  const responses = intercept(lab, parcel => parcel.to === 1 && isPeerFetch(parcel))
  lab.deliver({ from: 2, to: 1, message: { kind: 'beginQuorumEpoch', epoch: 2 } })
  lab.run(1600)
  expect(lab.drawLog(3)).toMatch(/1:a$/)
  expect(responses).toMatchObject([{ message: { outcome: 'notLeader' } }])
})
