import { ClusterError } from '@trimaran/common'
import { encodeRecords } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { brokerIdentity } from '../src/ownership/tier-updates.ts'
import { planRestore } from '../src/restore/plan.ts'
import {
  BackedUpCluster,
  contentOf,
  recoveryPointMs,
  replace,
} from './support/backed-up-cluster.ts'
import { outage, passThrough, twoRoundsMs, World } from './support/owning-cluster.ts'

const acl = {
  resourceType: 2,
  resourceName: 'orders',
  patternType: 3,
  principal: 'User:shop',
  host: '*',
  operation: 3,
  permissionType: 3,
}

async function start(options = {}, world = new World()) {
  const lost = await BackedUpCluster.start(world, options)
  await lost.base.createTopic('orders')
  await lost.base.upload()
  await lost.createState()
  for (const key of 'abcde') lost.put(key, '1')
  await lost.base.metadata.request('createAcls', { acls: [acl] })
  await world.run(recoveryPointMs)
  return { world, lost }
}

const reachOf = ({ topics }) =>
  topics.map(
    ({ name, coverage, partitions }) =>
      `${name} ${coverage} ${partitions.map(each => `${each.startOffset}-${each.endOffset}`)}`,
  )
const failWritesTo = part => (call, method, key) =>
  method === 'put' && key.includes(part) ? outage() : call()

describe('the plan', () => {
  test('includes uploads and topics that are newer than the metadata backup', async () => {
    const { world, lost } = await start()
    await lost.base.metadata.topic('local', [[1]])
    await lost.base.metadata.topic('enabled', [[1]])
    await world.run(recoveryPointMs)
    lost.base.interceptStore(failWritesTo('/metadata/'))
    await lost.base.upload({ startOffset: 10 })
    await lost.base.setTiered(true, 'enabled')
    await lost.base.upload({ topic: 'enabled' })
    await lost.base.createTopic('late', 2)
    await lost.base.upload({ topic: 'late', partition: 1 })
    await lost.base.deleteTopic('state')
    await lost.createState()
    lost.put('z', '1')
    await world.run(recoveryPointMs)
    const plan = await planRestore(world.bucket)
    expect(reachOf(plan)).toEqual([
      'enabled tiered 0-10',
      'late tiered 0-0,0-10',
      'local none 0-0',
      'orders tiered 10-20',
      'state backup 0-1',
    ])
    expect(plan.warnings.join()).toContain('Topic late was created after the last metadata backup')
    expect((await replace(lost)).image.configs.get('topic:late').get('retention.ms')).toBe('-1')
  })

  test('does not bring back deleted or disabled topics whose objects still exist', async () => {
    const { world, lost } = await start()
    await lost.base.createTopic('deleted')
    await lost.base.upload({ topic: 'deleted' })
    for (const name of ['deleted', 'state']) await lost.base.deleteTopic(name)
    await lost.base.setTiered(false)
    await world.run(2000)
    expect(world.keys('.chunk')).toHaveLength(5)
    expect(reachOf(await planRestore(world.bucket))).toEqual(['orders none 0-0'])
  })

  test.each([
    ['its manifest', key => key.includes('/manifests/')],
    ['its last upload', key => key.includes('/000000000002-')],
    ['the backup of a compacted topic', key => key.endsWith('.backup')],
  ])('ignores a swept topic if a deposed leader writes %s late', async (_, isLate) => {
    const { world, lost } = await start()
    await lost.base.upload()
    const late = [...world.bucket.objects].filter(
      ([key]) => key.includes('/topics/') && isLate(key),
    )
    expect(late).not.toEqual([])
    for (const name of ['orders', 'state']) await lost.base.deleteTopic(name)
    await world.run(3 * twoRoundsMs)
    expect(world.keys()).toEqual([])
    // Creating a topic triggers a metadata backup, which omits the swept topics.
    await lost.base.metadata.topic('local', [[1]])
    await world.run(recoveryPointMs)
    for (const [key, object] of late) world.bucket.objects.set(key, object)
    const plan = await planRestore(world.bucket)
    expect(reachOf(plan)).toEqual(['local none 0-0'])
    const hasManifest = late.some(([key]) => key.includes('/manifests/'))
    expect(/Topic orders .* is not restored/.test(plan.warnings.join())).toBe(hasManifest)
  })

  test.each([
    ['its first index is missing', /\/0\/segments\/0+1-.*index/, null, 30],
    ['its last chunk is missing', /\/0\/segments\/0+3-.*chunk/, null, 20],
    ['its indexes are corrupt', /index$/, new Uint8Array(), 30],
  ])(
    'keeps a topic that is newer than the metadata backup if %s',
    async (_, pattern, bytes, end) => {
      const { world, lost } = await start()
      lost.base.interceptStore(failWritesTo('/metadata/'))
      await lost.base.createTopic('late')
      for (let count = 0; count < 3; count++) await lost.base.upload({ topic: 'late' })
      const keys = world.keys(lost.base.log('late').topicId).filter(key => pattern.test(key))
      expect(keys).not.toEqual([])
      for (const key of keys)
        await (bytes === null ? world.bucket.delete(key) : world.bucket.put(key, [bytes]))
      await expect(planRestore(world.bucket)).rejects.toThrow('Add --allow-incomplete')
      const plan = await planRestore(world.bucket, { allowsIncomplete: true })
      expect(reachOf(plan)).toContain(`late tiered 0-${end}`)
    },
  )

  test('keeps a new topic if only one of its partitions has lost all its records', async () => {
    const { world, lost } = await start()
    lost.base.interceptStore(failWritesTo('/metadata/'))
    await lost.base.createTopic('late', 2)
    for (const partition of [0, 1]) await lost.base.upload({ topic: 'late', partition })
    for (const key of world.keys(`${lost.base.log('late').topicId}/0/segments/`))
      await world.bucket.delete(key)
    await expect(planRestore(world.bucket)).rejects.toThrow('--exclude-partition late:0')
    const plan = await planRestore(world.bucket, { excludedPartitions: ['late:0'] })
    expect(reachOf(plan)).toContain('late tiered 0-0,0-10')
  })

  test.each([
    ['orders', '/manifests/'],
    ['state', '.1.chunk'],
  ])('names the way past a missing object of %s', async (name, part) => {
    const { world } = await start()
    world.bucket.objects.delete(world.keys(part)[0])
    await expect(planRestore(world.bucket)).rejects.toThrow(`--exclude-topic ${name}`)
    expect(reachOf(await planRestore(world.bucket, { excludedTopics: [name] }))).toContain(
      `${name} excluded 0-0`,
    )
    await expect(planRestore(world.bucket, { excludedTopics: [name, 'typo'] })).rejects.toThrow(
      'Cannot exclude typo',
    )
  })

  test('never guesses between two clusters, or between a cluster and its drill', async () => {
    await expect(planRestore(new World().bucket)).rejects.toThrow('has no backup')
    for (const addCluster of [
      world => start({}, world),
      async world => (await BackedUpCluster.start(world)).restore(),
    ]) {
      const { world, lost } = await start()
      await addCluster(world)
      await world.run(recoveryPointMs)
      await expect(planRestore(world.bucket)).rejects.toThrow('Choose one with --tier')
      const tierId = lost.base.tier.id
      expect(await planRestore(world.bucket, { tierId })).toMatchObject({ tierId })
    }
  })

  test('does not suggest an earlier tier that has no backup', async () => {
    const { world, lost } = await start()
    const { base } = await replace(lost)
    await world.run(recoveryPointMs)
    for (const key of world.bucket.objects.keys())
      if (key.startsWith(`${lost.base.tier.id}/backups/`)) world.bucket.objects.delete(key)
    const { tierId, warnings } = await planRestore(world.bucket)
    expect(tierId).toBe(base.tier.id)
    expect(warnings.join()).not.toContain('--tier')
  })

  test('uses inherited backups until a restored cluster has its own', async () => {
    const { world, lost } = await start()
    lost.base.isStopped = true
    const second = await BackedUpCluster.start(world)
    second.base.interceptStore(failWritesTo('/backups/topics/'))
    await second.restore()
    await world.run(recoveryPointMs)
    await expect(planRestore(world.bucket)).rejects.toThrow('Choose one with --tier')
    const third = await replace(second, { tierId: second.base.tier.id })
    expect(third.base.tier.inherited.map(({ id }) => id)).toEqual([
      lost.base.tier.id,
      second.base.tier.id,
    ])
    expect(contentOf(third.log)).toEqual(contentOf(lost.log))
  })
})

describe('a restore', () => {
  test('keeps IDs and retention, raises epochs, and applies ACLs before topics', async () => {
    const { world, lost } = await start({ properties: { 'log.retention.hours': '-1' } })
    await lost.base.createTopic('wide', 1001)
    await lost.base.metadata.request('allocateProducerIds', brokerIdentity(lost.base.context))
    await world.run(recoveryPointMs)
    const { base, image } = await replace(lost)
    expect(base.log()).toEqual(lost.base.log())
    expect([...image.acls]).toEqual([...lost.image.acls])
    expect(image.topicsByName.get('wide').partitions).toHaveLength(1001)
    expect(image.configs.get('topic:orders').get('retention.ms')).toBe('-1')
    expect(image.nextProducerId).toBe(10_001_000)
    expect(base.metadata.partition('orders', 0).leaderEpoch).toBe(10_000)
    const kinds = base.metadata.log.appended.map(({ kind }) => kind)
    expect(kinds.filter(kind => ['acl', 'topic'].includes(kind))).toEqual([
      'acl',
      'topic',
      'topic',
      'topic',
    ])
  })

  test.each([
    ['no partition', [], true],
    ['one partition', [0], true],
    ['every partition', [0, 1], undefined],
  ])('keeps a default factor unless it was lowered everywhere: %s', async (_, lowered, isKept) => {
    const { world, lost } = await start()
    const { metadata } = lost.base
    const topic = { name: 'events', partitionCount: 2, replicationFactor: -1 }
    const topics = [{ ...topic, assignments: [], configs: [] }]
    await metadata.request('createTopics', { validateOnly: false, topics })
    for (const number of lowered) {
      const { leader } = metadata.partition('events', number)
      expect(await metadata.reassign('events', [leader], { number })).toBe('NONE')
    }
    await world.run(recoveryPointMs)
    const restored = (await replace(lost)).image.topicsByName.get('events')
    expect(restored.partitions[0].replicas).toHaveLength(isKept ? 3 : 1)
    expect(restored.hasDefaultFactor).toBe(isKept)
  })

  test('needs an authorizer if the lost cluster had one', async () => {
    const { lost } = await start({ hasAuthorizer: true })
    await expect(replace(lost)).rejects.toThrow('Set authorizer.class.name')
    await replace(lost, { allowsNoAuthorizer: true })
  })

  test.each([
    ['has the topic mine', ({ base }) => base.createTopic('mine')],
    [
      'producers have used',
      ({ base }) => base.metadata.request('allocateProducerIds', brokerIdentity(base.context)),
    ],
    ['already been restored', cluster => cluster.restore()],
  ])('rejects a cluster that is not new: %s', async (reason, use) => {
    const { world, lost } = await start()
    const cluster = await BackedUpCluster.start(world)
    await use(cluster)
    const jobs = world.keys('/job')
    await expect(cluster.restore({ tierId: lost.base.tier.id })).rejects.toThrow(reason)
    expect(world.keys('/job')).toEqual(jobs)
  })

  test('waits for every broker, and rejects conflicting changes meanwhile', async () => {
    const { world, lost } = await start()
    const cluster = await BackedUpCluster.start(world)
    const { base } = cluster
    base.brokers[2].onStoreCall = (call, _method, key) =>
      key.endsWith('.1.chunk') ? outage() : call()
    await cluster.restore()
    await world.run(10_000)
    expect(cluster.restores[2].progress()).toMatchObject({
      state: 'restoring',
      problem: 'The store is down.',
    })
    await expect(base.deleteTopic()).rejects.toThrow('Wait until')
    await expect(base.createTopic('other')).rejects.toThrow('Wait until')
    await expect(cluster.plan({ excludedTopics: ['state'] })).rejects.toThrow(
      'in progress with other options',
    )
    const send = async records =>
      (
        await base.metadata.request('restoreMetadata', {
          ...brokerIdentity(base.context),
          tierId: base.tier.id,
          records,
          topics: [],
        })
      ).errorCode
    expect(await send(Uint8Array.of(9, 9))).toBe(errorCodes.INVALID_REQUEST)
    expect(await send(encodeRecords([{ kind: 'formatVersion', version: 9 }]))).toBe(
      errorCodes.INVALID_REQUEST,
    )

    base.interceptStore(passThrough)
    await world.run(3000)
    expect(contentOf(cluster.replica(3))).toEqual(contentOf(lost.log))
    expect(await send(encodeRecords([]))).toBe(errorCodes.INVALID_UPDATE_VERSION)
  })

  test.each([1, 2, 3])('completes although responses are lost, seed %i', async seed => {
    const { world, lost } = await start({}, new World({ seed }))
    const cluster = await BackedUpCluster.start(world)
    await cluster.restores[0].begin((await cluster.plan()).tierId, [])
    const lossy = fail => async call => {
      const response = await call()
      return world.random.between(0, 3) === 0 ? fail() : response
    }
    cluster.base.interceptStore(lossy(outage))
    for (const broker of cluster.base.brokers)
      broker.onControllerCall = lossy(() => Promise.reject(new ClusterError('RPC_TIMEOUT', 'lost')))
    for (const each of cluster.restores) each.check()
    await world.run(60_000)
    expect(cluster.base.tier.state).toBe('active')
    for (const id of [1, 2, 3]) expect(contentOf(cluster.replica(id))).toEqual(contentOf(lost.log))
  })
})
