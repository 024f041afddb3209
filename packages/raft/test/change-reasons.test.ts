import { expect, test } from 'vitest'
import { trailingControlChanges, LeaderObserver } from '../src/change-reasons.ts'
import { fetchTimeoutMs, Lab } from './lab.ts'

/** A quorum that node 1 leads, with a watch on each node as its driver has it. */
function watched(options = {}) {
  const lab = new Lab({ voters: [1, 2, 3], ...options })
  const watches = new Map([...lab.nodes.keys()].map(id => [id, new LeaderObserver()]))
  const resignations = []
  const step = lab.step.bind(lab)
  lab.step = (nodeId, input) => {
    const { role } = lab.state(nodeId)
    step(nodeId, input)
    const resignation = watches.get(nodeId).observeStep(lab.state(nodeId), input, role)
    if (resignation !== null) resignations.push(resignation)
  }
  const unreported = (nodeId = lab.leaders()[0]) =>
    trailingControlChanges(lab.state(nodeId), watches.get(nodeId).election)
  lab.run(1000)
  const bootstrapping = unreported()
  lab.propose(1, 'a')
  lab.run(100)
  return { lab, unreported, bootstrapping, resignations }
}

test('the first leader bootstraps the quorum, and a proposal leaves no change unreported', () => {
  const { bootstrapping, unreported } = watched({ knowsDirectories: false })
  expect(bootstrapping).toMatchObject([
    { leader: 1, epoch: 1, isFirst: true, election: { former: null, lostAtMs: null } },
  ])
  expect(unreported()).toEqual([])
})

test('a leader whose link breaks is lost from that moment', () => {
  const { lab, unreported } = watched()
  const lostAtMs = lab.nowMs
  lab.crash(1)
  for (const id of [2, 3]) lab.step(id, { kind: 'peerDisconnected', nodeId: 1 })
  lab.run(500)
  expect(unreported()).toMatchObject([
    { isFirst: false, election: { former: 1, reason: 'linkBroken', votes: [2, 3], lostAtMs } },
  ])
})

test('a partitioned leader is unresponsive to the others, and resigns for lack of a majority', () => {
  const { lab, unreported, resignations } = watched()
  lab.passes = ({ from, to }) => from !== 1 && to !== 1
  const committedOffset = lab.state(1).log.endOffset
  lab.propose(1, 'uncommitted')
  lab.run(3 * fetchTimeoutMs)
  const [{ election }] = unreported()
  expect(election).toMatchObject({ former: 1, reason: 'silent' })
  expect(election.wonAtMs - election.lostAtMs).toBeGreaterThanOrEqual(fetchTimeoutMs)
  expect(resignations).toEqual([
    { epoch: 1, reason: 'noMajority', silent: [2, 3], committedOffset },
  ])
})

test('a leader that shuts down has resigned, and one that removes itself was removed', () => {
  const { lab, unreported, resignations } = watched()
  lab.step(1, { kind: 'resign' })
  lab.run(100)
  expect(unreported()).toMatchObject([{ election: { former: 1, reason: 'resigned' } }])
  const [second] = lab.leaders()
  lab.remove(second, second)
  lab.run(3000)
  expect(resignations.map(({ reason }) => reason)).toEqual(['stopping', 'removed'])
  expect(unreported()).toMatchObject([
    { leader: second, election: null },
    { kind: 'voters', removed: [second], reason: 'asked' },
    { kind: 'leader', election: { former: second } },
  ])
})

test('a voter with a new disk leaves and returns for that reason', () => {
  const { lab, unreported } = watched()
  lab.wipe(3)
  lab.run(5000)
  expect(unreported()).toEqual([
    { kind: 'voters', voters: [1, 2], added: [], removed: [3], reason: 'diskLost' },
    { kind: 'voters', voters: [1, 2, 3], added: [3], removed: [], reason: 'diskReplaced' },
  ])
})
