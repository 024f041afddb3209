import { checkLog } from '@trimaran/log/scrub'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { RebuildSpace } from '../../replication/src/repair/rebuild-space.ts'
import { HandoverCluster } from './support/handover-cluster.ts'

const firstRecord = log => log.indexOf('<record')
const lastRecord = log => log.lastIndexOf('<record')
const logged = ({ nodes }, phrase) => nodes.logged.filter(each => each.phrase === phrase)
const lossPhrase = 'records acknowledged with acks=1 may be lost'

function flipBit({ nodes }, id, position) {
  nodes.machine(id).disk.corruptFile(`logs/orders-0/${'0'.repeat(20)}.log`, content => {
    content[position(Buffer.from(content))] ^= 1
    return content
  })
}

/** Corrupts a byte of node 1's log, and returns once the node has noticed. */
async function corrupt(cluster, position) {
  const { log } = cluster.replicaOn(1)
  flipBit(cluster, 1, position)
  await cluster.during(checkLog(log, { pace: () => true }), { acks: -1 })
}

/** Changes node 1's AlterPartition requests, until the returned mock is restored. */
function changeIsrRequests({ nodes }, change) {
  const { controllerChannel: channel } = nodes.running.get(1)
  const request = channel.request.bind(channel)
  return vi.spyOn(channel, 'request').mockImplementation((kind, body, timeoutMs) => {
    const changes = kind === 'alterPartition' ? { partitions: change(body.partitions) } : {}
    return request(kind, { ...body, ...changes }, timeoutMs)
  })
}

/** Node 2 is stopped and in the ELR, and lacks the acks=1 records of half a second. */
async function withStoppedFollower() {
  const cluster = await HandoverCluster.start([1, 2])
  await cluster.stop(2)
  await cluster.load(500)
  return cluster
}

/** Nodes 1 and 3 have different corrupt records. Node 2 is intact, but receives no records. */
async function withDamagedCompleteFollower() {
  // This keeps the damaged follower in the ISR.
  const configs = { 'min.insync.replicas': '3' }
  const cluster = await HandoverCluster.start([1, 2, 3], { configs })
  cluster.withholdRecords(2)
  await cluster.load(1000)
  flipBit(cluster, 3, firstRecord)
  // The copy checks finish first, so that node 1 knows of node 3's damage.
  const unavailable = changeIsrRequests(cluster, () => [])
  await corrupt(cluster, lastRecord)
  await cluster.load(200)
  unavailable.mockRestore()
  return cluster
}

async function withQuorumRole(role) {
  const cluster = await HandoverCluster.start([1, 2, 3])
  const { running } = cluster.nodes
  while (running.get(1).raft.status.role !== role) {
    await cluster.during(running.get(running.get(1).raft.status.leaderId).raft.resign())
    await cluster.load(1000)
  }
  return cluster
}

describe('a corrupt leader that stops', () => {
  test.each([
    ['has located the corruption', 0],
    ['is still locating the corruption', 1500],
  ])('keeps its intact acks=1 records for a salvage, if it %s', async (_, readMs) => {
    const cluster = await withStoppedFollower()
    cluster.readMs[1] = readMs
    await corrupt(cluster, lastRecord)
    await cluster.nodes.run(1000)
    await cluster.stop(1, { acks: -1 })
    cluster.readMs[1] = 0
    cluster.start(2)
    await cluster.nodes.run(3000)
    expect(cluster.partition.leader).toBe(-1)
    cluster.start(1)
    await cluster.nodes.run(15_000)
    expect(cluster.nodes.status(1).warnings).toContainEqual(
      expect.stringContaining('trimaran elect --type unclean'),
    )
    const partitions = [{ topic: 'orders', partition: 0 }]
    await cluster.call('electLeaders', { kind: 'unclean', partitions })
    await cluster.nodes.run(5000)
    expect(cluster.partition.isr.toSorted()).toEqual([1, 2])
    expect(await cluster.lost()).toHaveLength(1)
  })

  test('loses nothing because of a corrupt record that the follower has', async () => {
    const cluster = await withStoppedFollower()
    await corrupt(cluster, firstRecord)
    await cluster.nodes.run(1000)
    await cluster.stop(1, { acks: -1 })
    cluster.start(2)
    await cluster.nodes.run(3000)
    expect(cluster.partition.leader).toBe(-1)
    cluster.start(1)
    await cluster.nodes.run(15_000)
    expect(cluster.partition.leader).toBe(2)
    expect(await cluster.lost()).toEqual([])
  })
})

describe('a corrupt leader that keeps running', () => {
  test('fails over once a returning follower has its acks=1 records', async () => {
    const cluster = await withStoppedFollower()
    await corrupt(cluster, firstRecord)
    cluster.start(2)
    await cluster.load(5000)
    expect(cluster.partition.leader).toBe(2)
    expect(await cluster.lost()).toEqual([])
    expect(logged(cluster, lossPhrase)).toEqual([])
  })

  test('waits for an in-sync follower that lags under load', async () => {
    const cluster = await HandoverCluster.start([1, 2])
    cluster.withholdRecords(2)
    await cluster.load(1000)
    await corrupt(cluster, firstRecord)
    await cluster.load(1000)
    cluster.resume(2)
    await cluster.load(300)
    expect(cluster.partition.leader).toBe(2)
    expect(await cluster.lost()).toEqual([])
  })

  test('gives up on a follower after 3 s without progress, and reports the loss', async () => {
    const cluster = await HandoverCluster.start([1, 2])
    cluster.withholdRecords(2)
    await cluster.load(1000)
    const { highWatermark, logEndOffset: endOffset } = cluster.replicaOn(1)
    await corrupt(cluster, firstRecord)
    await cluster.load(3200, { acks: -1 })
    expect(cluster.partition.leader).toBe(2)
    cluster.resume(2)
    await cluster.nodes.run(15_000)
    expect(logged(cluster, lossPhrase)).toMatchObject([
      { nodeId: 1, firstOffset: highWatermark, endOffset },
    ])
  })

  test.each([
    [2, 3],
    [3, 2],
  ])('does not wait for follower %i if follower %i is complete', async (lagging, complete) => {
    const cluster = await HandoverCluster.start([1, 2, 3])
    cluster.withholdRecords(lagging)
    await cluster.load(1000)
    await corrupt(cluster, firstRecord)
    await cluster.load(200)
    expect(cluster.partition.leader).toBe(complete)
    cluster.resume(lagging)
    expect(await cluster.lost()).toEqual([])
  })

  test('acknowledges nothing that its successor lacks while the failover is delayed', async () => {
    const overrides = { 'replica.lag.time.max.ms': '60000' }
    const cluster = await HandoverCluster.start([1, 2], { overrides })
    const unavailable = changeIsrRequests(cluster, () => [])
    await corrupt(cluster, firstRecord)
    await cluster.load(12_000)
    cluster.withholdRecords(2)
    await cluster.load(1000)
    expect(cluster.partition.leader).toBe(1)
    unavailable.mockRestore()
    await cluster.nodes.run(8000)
    expect(cluster.partition.leader).toBe(2)
    cluster.resume(2)
    expect(await cluster.lost()).toEqual([])
  })

  test('waits for the lagging follower if the controller rejects the complete one', async () => {
    const cluster = await HandoverCluster.start([1, 2, 3])
    cluster.withholdRecords(2)
    await cluster.load(1000)
    // The copy checks finish first, because their results also make the leader decide again.
    const unavailable = changeIsrRequests(cluster, () => [])
    await corrupt(cluster, firstRecord)
    await cluster.load(200)
    unavailable.mockRestore()
    // The controller rejects an unknown broker like one that has just failed.
    changeIsrRequests(cluster, partitions =>
      partitions.map(each => (each.successor === 3 ? { ...each, successor: 9 } : each)),
    )
    await cluster.load(1500)
    expect(cluster.partition.leader).toBe(1)
    cluster.resume(2)
    await cluster.load(1000)
    expect(cluster.partition.leader).toBe(2)
    expect(await cluster.lost()).toEqual([])
  })

  test.each(['leader', 'follower'])(
    'fails over after it was the %s of a lost quorum',
    async role => {
      const cluster = await withQuorumRole(role)
      for (const id of [2, 3]) cluster.nodes.kill(id)
      // A failover that is requested before the loss is noticed would be in doubt.
      await cluster.load(5000)
      await corrupt(cluster, firstRecord)
      expect(await cluster.load(12_000)).toEqual([])
      for (const id of [2, 3]) cluster.start(id)
      await cluster.load(15_000)
      expect(cluster.partition.leader).not.toBe(1)
      expect(await cluster.lost()).toEqual([])
    },
  )

  test.each([
    ['stays corrupt', false],
    ['becomes readable again', true],
  ])('loses nothing to a failover that commits after an outage, if it %s', async (_, heals) => {
    const cluster = await withQuorumRole('leader')
    const { controllerChannel: channel } = cluster.nodes.running.get(1)
    const request = channel.request.bind(channel)
    const isolating = vi.spyOn(channel, 'request').mockImplementation((kind, ...rest) => {
      if (kind === 'alterPartition') cluster.onTheWay = () => null
      return request(kind, ...rest)
    })
    await corrupt(cluster, firstRecord)
    await cluster.load(100)
    isolating.mockRestore()
    cluster.nodes.kill(2, 3)
    cluster.onTheWay = (_from, _to, frame) => frame
    if (heals) flipBit(cluster, 1, log => log.indexOf('=record'))
    await cluster.load(45_000)
    expect(cluster.partition.leader).toBe(1)
    expect(cluster.replicaOn(1).health.kind).toBe(heals ? 'healthy' : 'corrupt')
    // Node 1 has the longer metadata log, so it wins the election and commits the failover.
    cluster.withholdRecords(2)
    cluster.start(2)
    await cluster.load(10_000, { until: () => cluster.partition.leader !== 1 })
    expect(cluster.partition.leader).not.toBe(1)
    cluster.resume(2)
    cluster.start(3)
    await cluster.nodes.run(15_000)
    expect(await cluster.lost()).toEqual([])
  })

  test('skips a slow follower again once the failover is withdrawn', async () => {
    const cluster = await HandoverCluster.start([1, 2, 3])
    const unavailable = changeIsrRequests(cluster, () => [])
    await corrupt(cluster, firstRecord)
    flipBit(cluster, 1, log => log.indexOf('=record'))
    await cluster.load(45_000)
    unavailable.mockRestore()
    cluster.withholdRecords(2)
    await cluster.load(3000)
    expect(cluster.partition.leader).toBe(1)
    expect(await cluster.load(1000)).toHaveLength(50)
  })

  test('elects a damaged but complete follower if the intact one cannot catch up', async () => {
    const cluster = await withDamagedCompleteFollower()
    await cluster.load(5000, { acks: -1, until: () => cluster.partition.leader !== 1 })
    await cluster.load(1000)
    expect(cluster.partition.leader).toBe(3)
    cluster.resume(2)
    await cluster.load(15_000)
    expect(cluster.partition.leader).toBe(2)
    expect(await cluster.lost()).toEqual([])
  })

  test('does not keep exchanging the leadership with a damaged follower', async () => {
    // A rebuild would make one of them intact.
    const hasSpace = vi.spyOn(RebuildSpace.prototype, 'isAvailableFor').mockReturnValue(false)
    onTestFinished(() => hasSpace.mockRestore())
    const cluster = await withDamagedCompleteFollower()
    const { leaderEpoch } = cluster.partition
    await cluster.nodes.run(20_000)
    expect(cluster.partition.leader).toBe(2)
    expect(cluster.partition.leaderEpoch - leaderEpoch).toBeLessThanOrEqual(3)
  })

  test('never elects an incomplete follower while damaged replicas lead in turn', async () => {
    const overrides = { 'replica.lag.time.max.ms': '600000' }
    const cluster = await HandoverCluster.start([1, 2, 3], { overrides })
    cluster.withholdRecords(2)
    await cluster.load(1000)
    for (const id of [1, 2, 3]) flipBit(cluster, id, log => log.indexOf(`<record ${id}>`))
    const hasSpace = vi.spyOn(RebuildSpace.prototype, 'isAvailableFor').mockReturnValue(false)
    onTestFinished(() => hasSpace.mockRestore())
    const leaders = []
    for (let turn = 0; turn < 10; turn++) {
      void checkLog(cluster.replicaOn(cluster.partition.leader).log, { pace: () => true })
      await cluster.nodes.run(20_000)
      leaders.push(cluster.partition.leader)
    }
    expect(new Set(leaders)).toEqual(new Set([1, 3]))
  })

  test('fails over at once if the followers are complete', async () => {
    const cluster = await HandoverCluster.start([1, 2, 3])
    await corrupt(cluster, firstRecord)
    await cluster.load(200)
    expect(cluster.partition.leader).not.toBe(1)
    expect(await cluster.lost()).toEqual([])
  })
})
