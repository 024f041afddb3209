import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { concatBytes } from '@trimaran/common'
import { encodeSnapshot } from '@trimaran/test-support/metadata/snapshots'
import { apis, encodeRequest } from '@trimaran/protocol'
import { DurableLog } from '@trimaran/raft/testing'
import { ClosableConnectionContext } from '../../listener/src/connection-context.ts'
import { newHistoryId } from '@trimaran/storage/new-history-id'
import { recoverQuorum, readSurvivingMetadata } from '@trimaran/quorum-recovery/recover-quorum'
import { decodeEnvelope, encodeEnvelope } from '../../transport/src/rpc/envelope.ts'
import { Nodes } from './support/nodes.ts'

const all = [1, 2, 3]
let nodes: Nodes
beforeEach(() => {
  nodes = new Nodes()
})
afterEach(() => {
  if (nodes.fatal.length > 0) throw nodes.fatal[0]
})

async function threeWithOrders() {
  for (const id of all) nodes.start(id, all)
  await nodes.run(1500)
  await nodes.createTopic(1, 'orders', 3)
  await nodes.run(1200)
}

/** Node 1 bootstraps the quorum alone, and the others become voters later. */
async function grownWithOrders() {
  nodes.start(1, [1])
  await nodes.run(500)
  for (const nodeId of [2, 3]) {
    nodes.start(nodeId, [1])
    await nodes.run(1000)
    const { directoryId } = nodes.machine(nodeId)
    const voter = { clusterId: null, nodeId, directoryId, host: `node${nodeId}`, port: 9093 }
    await nodes.callController(1, 'addRaftVoter', { ...voter, waitsForCommit: true })
  }
  await nodes.createTopic(1, 'orders', 3)
}

describe('a backup from before voters were added', () => {
  async function restoreFirstVoter({ elections = 0, isRemoved = false } = {}) {
    nodes.start(1, [1])
    await nodes.run(500)
    nodes.kill(1)
    const machine = nodes.machine(1)
    const [store, checkpoint] = [
      nodes.backupOfStore(1),
      machine.disk.readFile('logs/.trimaran_quorum'),
    ]
    await grownWithOrders()
    nodes.kill(1)
    await nodes.run(1500)
    if (isRemoved)
      await nodes.callController(2, 'removeRaftVoter', {
        clusterId: null,
        nodeId: 1,
        directoryId: machine.directoryId,
      })
    expect(nodes.running.get(2).raft.status.voters).toHaveLength(isRemoved ? 2 : 3)
    machine.store = store
    machine.disk.writeFileAtomic('logs/.trimaran_quorum', checkpoint)
    nodes.onTheWay = (from, to, frame) => (from === 1 || to === 1 ? null : frame)
    for (let count = 0; count < elections; count++) {
      if (count > 0) nodes.kill(1)
      nodes.start(1, [1])
      await nodes.run(150)
      expect(nodes.running.get(1).raft.status.leaderId).toBe(1)
    }
    nodes.onTheWay = (_from, _to, frame) => frame
  }

  // The second leader's epoch is below, equal to and above that of the real one.
  test.each([1, 2, 5].flatMap(elections => [{ elections }, { elections, isRemoved: true }]))(
    'withdraws on contact, and leaves the quorum alone: %j',
    async options => {
      await restoreFirstVoter(options)
      const { epoch, leaderId } = nodes.running.get(2).raft.status
      await nodes.run(1500)
      expect(warningsOf(1)).toContain('predates a change of the voters')
      for (const id of [2, 3])
        expect(nodes.running.get(id).raft.status).toMatchObject({
          epoch,
          leaderId,
          withdrawalReason: null,
        })
    },
  )

  test('rejoins without an election if its files are known to be copies', async () => {
    await restoreFirstVoter()
    const node = nodes.start(1, [1], { isMetadataCopied: true })
    await nodes.run(2500)
    expect([node.hasBeenAdmitted, node.raft.isWithdrawn, nodes.topicsOn(1)]).toEqual([
      true,
      false,
      ['orders'],
    ])
  })
})

function recoverFrom(nodeId) {
  const { store, directoryId } = nodes.machine(nodeId)
  const voter = { nodeId, directoryId, host: `node${nodeId}`, port: 9093 }
  store.apply(
    recoverQuorum(readSurvivingMetadata(store.load()), { voter, name: newHistoryId(nodes) }),
  )
}

function requestMetadata(nodeId) {
  const header = { correlationId: 1, clientId: 'test' }
  const body = { topics: [{ name: 'orders' }], allowAutoTopicCreation: false }
  const frame = concatBytes(encodeRequest(apis.metadata, 4, header, body)).subarray(4)
  return nodes.running
    .get(nodeId)
    .handle(new ClosableConnectionContext(1, 'PLAINTEXT', '127.0.0.1'), frame)
    .then(
      () => 'responded',
      error => error.message,
    )
}

const leaders = () => [...nodes.running.keys()].map(id => nodes.status(id).quorum.leaderId)
const warningsOf = nodeId => nodes.status(nodeId).warnings.join(' ')

/** Each running node's view of the cluster. */
const views = () =>
  [...nodes.running.keys()].map(id => {
    const { warnings, quorum, broker } = nodes.status(id)
    const { history, voters } = quorum
    return { topics: nodes.topicsOn(id), warnings, history, voters, state: broker.state }
  })

/** What `views` returns if the running nodes are the voters of one healthy cluster. */
function oneClusterWith(...topics) {
  const voters = [...nodes.running.keys()].sort((a, b) => a - b)
  const { history } = nodes.status(voters[0]).quorum
  return voters.map(() => ({ topics, warnings: [], history, voters, state: 'RUNNING' }))
}

describe('bootstrap', () => {
  test('two voters that have lost their disks do not bootstrap a quorum separate from the third', async () => {
    await threeWithOrders()
    const { history } = nodes.status(1).quorum
    nodes.kill(2, 3)
    for (const id of [2, 3]) nodes.wipe(id)
    for (const id of [2, 3]) nodes.start(id, all)
    await nodes.run(9000)
    for (const id of [2, 3]) {
      expect(nodes.status(id).quorum).toMatchObject({ history })
      expect(nodes.status(id).quorum.role).not.toBe('leader')
    }
    // They remember the history, so they do not bootstrap while the survivor is down either.
    nodes.kill(1, 2, 3)
    for (const id of [2, 3]) nodes.start(id, all)
    await nodes.run(9000)
    expect(leaders()).toEqual([-1, -1])
    expect(warningsOf(2)).toContain('trimaran quorum recover')
  })

  test('new voters wait for one that is slow to respond', async () => {
    await threeWithOrders()
    nodes.kill(1, 2, 3)
    for (const id of [2, 3]) nodes.wipe(id)
    for (const id of [2, 3]) nodes.start(id, all)
    await nodes.run(4000)
    nodes.start(1, all)
    await nodes.run(5000)
    expect(all.map(id => nodes.status(id).quorum.history)).toEqual(
      all.map(() => nodes.status(1).quorum.history),
    )
    expect(leaders()).toEqual([-1, -1, -1])
  })

  test('the first node of a grown quorum returns with a new disk and its old settings', async () => {
    await grownWithOrders()
    nodes.kill(1)
    await nodes.run(1000)
    nodes.wipe(1)
    nodes.onTheWay = () => null
    nodes.start(1, [1], { bootstrapDelayMs: 500 })
    await nodes.run(300)
    nodes.onTheWay = (_from, _to, frame) => frame
    nodes.receiver(2).reachable(1)
    nodes.receiver(3).reachable(1)
    await nodes.run(12_000)
    expect(views()).toEqual(oneClusterWith('orders'))
  })

  test('a longer configured voter list bootstraps nothing, and every node warns about it', async () => {
    nodes.start(1, [1])
    await nodes.run(500)
    await nodes.createTopic(1, 'orders')
    nodes.kill(1)
    for (const id of [2, 3, 1]) nodes.start(id, all)
    await nodes.run(7000)
    expect(leaders()).toEqual([1, 1, 1])
    const said = nodes.logged.filter(
      ({ phrase }) => phrase === 'configured voters are not in the quorum',
    )
    expect(said).toMatchObject(
      all.map(() => ({ missing: [2, 3], reason: expect.stringContaining('quorum add --id 2') })),
    )
  })

  test('new voters do not bootstrap while one of them has a different cluster ID', async () => {
    for (const id of [2, 3]) nodes.start(id, all)
    for (let second = 0; second < 9; second++) {
      for (const id of [2, 3]) nodes.receiver(id).ofOtherCluster(1)
      await nodes.run(1000)
    }
    expect(leaders()).toEqual([-1, -1])
    expect(warningsOf(2)).toContain('voter 1 has a different cluster ID')
  })

  test.each([
    ['a majority of new voters bootstraps', [2, 3], all, {}],
    ['a new sole voter bootstraps', [1], [1], { bootstrapDelayMs: 500 }],
  ])('%s a quorum only after the name of node 1 is looked up', async (_, ids, voters, more) => {
    for (const id of ids) nodes.start(id, voters, more)
    for (let passedMs = 0; passedMs < 8000; passedMs += 100) {
      for (const id of ids) nodes.receiver(id).lookingUp(1)
      await nodes.run(100)
    }
    expect(new Set(leaders())).toEqual(new Set([-1]))
    await nodes.run(8000)
    expect(leaders()).not.toContain(-1)
  })
})

test('a quorum keeps its leader while large messages are in transit, and requests none of them again', async () => {
  await threeWithOrders()
  const { leaderId, epoch } = nodes.status(1).quorum
  let fetchCount = 0
  nodes.onTheWay = (_from, _to, frame) => {
    const { message } = decodeEnvelope(frame)
    if (message?.kind === 'fetchRequest') fetchCount++
    return message === undefined ? frame : null
  }
  for (let passedMs = 0; passedMs < 6000; passedMs += 200) {
    for (const id of all.filter(each => each !== leaderId)) {
      nodes.receiver(id).quorumFrameMoved(leaderId, 'incoming')
      nodes.receiver(leaderId).quorumFrameMoved(id, 'outgoing')
    }
    await nodes.run(200)
    if (passedMs === 0) fetchCount = 0
  }
  expect(all.map(id => nodes.status(id).quorum)).toMatchObject(all.map(() => ({ leaderId, epoch })))
  expect([nodes.status(leaderId).quorum.role, fetchCount]).toEqual(['leader', 0])
})

test('followers keep a leader whose every response arrives after they have retried', async () => {
  await threeWithOrders()
  nodes.delayMs = 350
  nodes.logged.length = 0
  await nodes.run(8000)
  expect(nodes.logged.filter(({ phrase }) => phrase === 'quorum role changed')).toEqual([])
})

describe('two histories', () => {
  test('a second single-node quorum withdraws in favor of the first, and nothing is truncated', async () => {
    await grownWithOrders()
    nodes.kill(1, 2, 3)
    nodes.wipe(1)
    nodes.start(1, [1])
    await nodes.run(1000)
    await nodes.createTopic(1, 'written-alone')
    for (const id of [2, 3]) nodes.start(id, [1])
    await nodes.run(5000)
    expect(all.map(id => nodes.topicsOn(id))).toEqual([['written-alone'], ['orders'], ['orders']])
    expect(warningsOf(1)).toContain('Node 1 has withdrawn from the quorum and keeps its data')
    expect(await requestMetadata(1)).toBe('the node has withdrawn from the quorum')
    expect(await requestMetadata(2)).toBe('responded')
    expect(warningsOf(2) + warningsOf(3)).toContain(
      'Node 1 is in a quorum that was bootstrapped separately',
    )
    expect(nodes.logged).toContainEqual(
      expect.objectContaining({ level: 'error', phrase: 'node withdrew from the quorum' }),
    )
  })

  test('a second quorum withdraws even if its clock says that it came first', async () => {
    await grownWithOrders()
    nodes.kill(1, 2, 3)
    nodes.wipe(1)
    const { wallMs } = nodes.clock
    nodes.clock.wallMs = () => 0
    nodes.start(1, [1])
    nodes.clock.wallMs = wallMs
    await nodes.run(1000)
    for (const id of [2, 3]) nodes.start(id, [1])
    await nodes.run(3000)
    expect(all.map(id => nodes.running.get(id).raft.isWithdrawn)).toEqual([true, false, false])
  })

  test('the survivor does not follow voters that bootstrapped a quorum while it was down', async () => {
    await threeWithOrders()
    nodes.kill(1, 2, 3)
    const before = nodes.backupOfStore(1)
    for (const id of [2, 3]) nodes.wipe(id)
    for (const id of [2, 3]) nodes.start(id, all)
    await nodes.run(8000)
    expect(nodes.status(2).broker.state).toBe('RUNNING')
    nodes.start(1, all)
    await nodes.run(3000)
    expect(nodes.machine(1).store.entries).toEqual(before.entries)
    expect(warningsOf(1)).toContain('bootstrapped separately')
  })

  test('a request from another history is rejected', async () => {
    await threeWithOrders()
    const responses = []
    nodes.onTheWay = (_from, to, frame) => {
      if (to === 9) responses.push(decodeEnvelope(frame))
      return frame
    }
    const request = { kind: 'request', id: 7, call: 'describeQuorum', body: {}, history: 'other' }
    nodes.receiver(leaders()[0]).frame(9, concatBytes(encodeEnvelope(request)))
    await nodes.run(50)
    expect(responses).toMatchObject([
      { kind: 'failure', failure: { id: 7, message: expect.stringContaining('not other') } },
    ])
  })

  test('a node does not start with the store of one history and the partitions of another', async () => {
    for (const id of [1, 2]) {
      nodes.start(id, [id])
      await nodes.run(500)
      nodes.kill(id)
    }
    nodes.machine(1).store = nodes.machine(2).store
    expect(() => nodes.start(1, [1])).toThrow('belong to quorum history')
  })
})

describe('a store that has lost acknowledged writes', () => {
  /**
   * Nodes 1 and 2 commit a topic while node 3 is down. Then `harm` is applied to node 2, and nodes
   * 2 and 3 start first.
   */
  async function harmedAfterCommit(harm) {
    await threeWithOrders()
    nodes.kill(3)
    await nodes.run(1000)
    const backup = nodes.backupOfStore(2)
    const checkpoint = nodes.machine(2).disk.readFile('logs/.trimaran_quorum')
    await nodes.createTopic(1, 'payments', 2)
    await nodes.run(1200)
    nodes.kill(1, 2)
    harm(nodes.machine(2), { backup, checkpoint })
    for (const id of [2, 3]) nodes.start(id, all)
    await nodes.run(4000)
  }

  test.each([
    ['is gone', machine => (machine.store = new DurableLog())],
    ['is from a backup', (machine, { backup }) => (machine.store = backup)],
  ])('a voter whose store %s elects no leader, and returns as another voter', async (_, harm) => {
    await harmedAfterCommit(harm)
    expect(leaders()).toEqual([-1, -1])
    nodes.start(1, all)
    await nodes.run(4000)
    expect(views()).toEqual(oneClusterWith('orders', 'payments'))
    expect(nodes.running.get(2).raft.status.directoryId).not.toBe(nodes.machine(2).directoryId)
  })

  test('a fully restored voter cannot detect the restore, and the voter with more metadata truncates nothing', async () => {
    await harmedAfterCommit((machine, { backup, checkpoint }) => {
      machine.store = backup
      machine.disk.writeFileAtomic('logs/.trimaran_quorum', checkpoint)
    })
    const before = nodes.backupOfStore(1)
    nodes.start(1, all)
    await nodes.run(3000)
    expect(nodes.machine(1).store.entries).toEqual(before.entries)
    expect(warningsOf(1)).toContain('is missing committed metadata')
  })

  test.each(['its log', 'its snapshot'])(
    'an epoch that restored voters repeat is distinguished from the original by %s',
    async where => {
      await threeWithOrders()
      nodes.kill(1, 2, 3)
      const backups = [2, 3].map(id => [
        nodes.backupOfStore(id),
        nodes.machine(id).disk.readFile('logs/.trimaran_quorum'),
      ])
      for (const id of all) nodes.start(id, all)
      await nodes.run(2500)
      const { epoch } = nodes.status(1).quorum
      const { raft, image } = nodes.running.get(1)
      if (where === 'its snapshot') raft.saveSnapshot(encodeSnapshot(image), image.endOffset)
      nodes.kill(1, 2, 3)
      for (const id of [2, 3]) {
        const [store, checkpoint] = backups[id - 2]
        nodes.machine(id).store = store
        nodes.machine(id).disk.writeFileAtomic('logs/.trimaran_quorum', checkpoint)
        nodes.start(id, all)
      }
      await nodes.run(2000)
      for (let count = 0; count < 20; count++) await nodes.createTopic(2, `other-${count}`)
      expect(nodes.status(2).quorum.epoch).toBe(epoch)
      nodes.start(1, all)
      await nodes.run(2000)
      expect(warningsOf(1)).toContain('is missing committed metadata')
    },
  )

  test.each([
    ['gone', () => new DurableLog()],
    ['from a backup', backup => backup],
  ])(
    'a single node whose store is %s does not continue as if nothing had happened',
    async (_, storeOf) => {
      nodes.start(1, [1])
      await nodes.run(500)
      const backup = nodes.backupOfStore(1)
      await nodes.createTopic(1, 'orders')
      await nodes.run(1200)
      nodes.kill(1)
      nodes.machine(1).store = storeOf(backup)
      nodes.start(1, [1])
      await nodes.run(6500)
      expect(leaders()).toEqual([-1])
      expect(warningsOf(1)).toContain('trimaran quorum recover')
    },
  )

  test('format 1 partitions next to an empty store show that there was a quorum', async () => {
    const { disk } = nodes.machine(1)
    disk.makeDirectory('logs/orders-0')
    disk.writeFileAtomic(
      'logs/orders-0/partition.metadata',
      Buffer.from('version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAABQ\n'),
    )
    nodes.start(1, [1])
    await nodes.run(1000)
    expect(leaders()).toEqual([-1])
  })

  test('a directory that was emptied except for its hidden files counts as new', async () => {
    nodes.start(1, [1])
    await nodes.run(500)
    nodes.kill(1)
    const left = nodes.machine(1).disk.readFile('logs/.trimaran_quorum')
    nodes.wipe(1)
    nodes.machine(1).disk.makeDirectory('logs')
    nodes.machine(1).disk.writeFileAtomic('logs/.trimaran_quorum', left)
    nodes.start(1, [1])
    await nodes.run(500)
    expect(views()).toEqual(oneClusterWith())
  })
})

describe('recovery', () => {
  test('the emptied voters follow the survivor, and vote again', async () => {
    await threeWithOrders()
    const leaderEpoch = nodes.status(1).partitions[0].leaderEpoch
    nodes.kill(2, 3)
    for (const id of [2, 3]) nodes.wipe(id)
    for (const id of [2, 3]) nodes.start(id, all)
    await nodes.run(1000)
    nodes.kill(1)
    recoverFrom(1)
    nodes.start(1, all)
    await nodes.run(12_000)
    await nodes.createTopic(2, 'payments', 3)
    expect(views()).toEqual(oneClusterWith('orders', 'payments'))
    expect(nodes.status(1).partitions[0].leaderEpoch).toBeGreaterThan(leaderEpoch + 1000)
  })

  test('a survivor contacts the emptied voters, whose settings list only the first node', async () => {
    await grownWithOrders()
    nodes.kill(1, 2, 3)
    for (const id of [1, 3]) nodes.wipe(id)
    nodes.start(3, [1])
    recoverFrom(2)
    nodes.start(2, [1])
    await nodes.run(12_000)
    expect(views()).toEqual(oneClusterWith('orders'))
  })

  test('a majority that was presumed lost returns, and follows instead of electing its own leader', async () => {
    await threeWithOrders()
    nodes.kill(1, 2, 3)
    recoverFrom(1)
    nodes.start(1, all)
    await nodes.run(1000)
    await nodes.createTopic(1, 'payments')
    // They see the recovery, but lose the survivor before they have its snapshot.
    nodes.onTheWay = (from, to, frame) =>
      (from === 1 ? decodeEnvelope(frame).message?.kind === 'history' : to === 1) ? frame : null
    for (const id of [2, 3]) nodes.start(id, all)
    await nodes.run(1000)
    nodes.onTheWay = (from, to, frame) => (from === 1 || to === 1 ? null : frame)
    await nodes.run(5000)
    expect([2, 3].map(id => nodes.status(id).quorum.role)).not.toContain('leader')
    nodes.onTheWay = (_from, _to, frame) => frame
    await nodes.run(5000)
    expect(views()).toEqual(oneClusterWith('orders', 'payments'))
  })

  test('a node with more metadata than the survivor withdraws until its store is removed', async () => {
    await threeWithOrders()
    nodes.kill(1)
    await nodes.run(1000)
    await nodes.createTopic(2, 'payments', 2)
    nodes.kill(2, 3)
    recoverFrom(1)
    for (const id of [1, 2]) nodes.start(id, all)
    await nodes.run(2000)
    expect(warningsOf(2)).toContain('recovered from a node with less metadata')
    expect(
      readSurvivingMetadata(nodes.machine(2).store.load()).image.topicsByName.has('payments'),
    ).toBe(true)
    nodes.kill(2)
    nodes.machine(2).store = new DurableLog()
    nodes.start(2, all)
    await nodes.run(3000)
    expect(views()).toEqual(oneClusterWith('orders'))
  })
})

describe('a starting broker', () => {
  test('responds to no client before it has loaded the metadata', async () => {
    await threeWithOrders()
    nodes.kill(1, 2, 3)
    nodes.start(1, all)
    const early = requestMetadata(1)
    await nodes.run(2100)
    expect(await early).toBe('the broker has not loaded the metadata yet')
    nodes.start(2, all)
    const held = requestMetadata(1)
    await nodes.run(1900)
    expect(await held).toBe('responded')
  })

  test('reports no existing topic as unknown on the controller listener either', async () => {
    await threeWithOrders()
    nodes.kill(1, 2, 3)
    const node = nodes.start(1, all, { controllerListenerName: 'CONTROLLER' })
    const resources = [{ resourceType: 2, resourceName: 'orders', configurationKeys: null }]
    const header = { correlationId: 1, clientId: 'test' }
    const frame = concatBytes(
      encodeRequest(apis.describeConfigs, 1, header, { resources }),
    ).subarray(4)
    const request = () =>
      node.handle(new ClosableConnectionContext(1, 'CONTROLLER', '127.0.0.1'), frame)
    await expect(request()).rejects.toThrow('has not loaded the metadata yet')
    nodes.start(2, all)
    await nodes.run(1500)
    expect(await request()).not.toBeNull()
  })
})

describe('the metadata format version', () => {
  /** Makes the node's fetches look like those of a release that reports no format version. */
  const asOld = oldId => (from, _to, frame) => {
    const { message } = decodeEnvelope(frame)
    if (from !== oldId || message?.kind !== 'fetchRequest') return frame
    return concatBytes(
      encodeEnvelope({ kind: 'quorum', message: { ...message, formatVersion: 0 } }),
    )
  }

  test('rises only when every node has reported support for it, including one that is down', async () => {
    nodes.onTheWay = asOld(2)
    for (const id of [1, 2])
      nodes.start(id, [1], { roles: { broker: id === 2, controller: id === 1 } })
    nodes.start(3, [1], { roles: { broker: true, controller: false } })
    await nodes.run(2000)
    expect(nodes.status(3)).toMatchObject({ formatVersion: 1, broker: { state: 'RUNNING' } })
    // A new controller knows nothing about the broker that is down.
    nodes.kill(1, 2)
    nodes.start(1, [1], { roles: { broker: false, controller: true } })
    await nodes.run(3000)
    expect(nodes.status(3).formatVersion).toBe(1)
    nodes.onTheWay = asOld(0)
    nodes.start(2, [1], { roles: { broker: true, controller: false } })
    await nodes.run(2000)
    expect(all.map(id => nodes.status(id).formatVersion)).toEqual([2, 2, 2])
  })
})
