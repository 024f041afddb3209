import { schemaIdsOf, tierFormatVersion } from '@trimaran/metadata'
import { describe, expect, test } from 'vitest'
import { ManifestCheck } from '../src/restore/manifest-check.ts'
import { findPartialTransactions } from '../src/restore/partial-transactions.ts'
import { parseCredentials } from '../../config/src/bootstrap/initial-users.ts'
import { appendCheckpoint } from '../src/backup/checkpoints.ts'
import { collect } from '../src/backup/promises.ts'
import { encodeJson, readJson } from '../src/format/document.ts'
import { readManifest, segmentsOf } from '../src/format/manifest.ts'
import { planRestore } from '../src/restore/plan.ts'
import {
  BackedUpCluster,
  contentOf,
  finish,
  recoveryPointMs,
  replace,
} from './support/backed-up-cluster.ts'
import { outage, World } from './support/owning-cluster.ts'
import {
  append,
  commit,
  offsets,
  openTransaction,
  progressOf,
  shareState,
} from './support/group-commits.ts'

async function start() {
  const world = new World()
  const lost = await BackedUpCluster.start(world)
  lost.base.deleteDelayMs = 3_600_000
  for (const topic of ['orders', 'output', 'idle']) {
    await lost.base.createTopic(topic)
    await lost.base.upload({ topic })
  }
  for (const topic of [offsets, shareState, 'state', '_schemas']) await lost.createState(topic)
  const backUp = () => world.run(recoveryPointMs)
  const lose = (keys: string[]) => {
    expect(keys).not.toEqual([])
    for (const key of keys) world.bucket.objects.delete(key)
  }
  await backUp()
  return { world, lost, backUp, lose }
}

describe('restored groups', () => {
  /** The groups commit 3, write output up to offset 20, and commit 8. */
  async function startPipeline() {
    const started = await start()
    const { lost, backUp } = started
    commit(lost, 3, 'snapshot')
    await backUp()
    lost.highWatermarks.output = 20
    commit(lost, 8)
    await backUp()
    return started
  }

  test.each([
    ['is not uploaded', 3, null, {}],
    ['is uploaded, although another partition is idle', 8, {}, {}],
    ['ends in a partly uploaded transaction', 3, { producers: openTransaction(15) }, {}],
    ['is excluded', 8, null, { excludedPartitions: ['output:0'] }],
    ['does not matter to the operator', 8, null, { usesLatestOffsets: true }],
  ])('whose output %s resume at %i', async (_, offset, upload, options) => {
    const { lost } = await startPipeline()
    if (upload !== null) await lost.base.upload({ topic: 'output', ...upload })
    const { report } = await lost.plan(options)
    expect(typeof report.groupOffsetsTimeMs).toBe(offset === 3 ? 'number' : 'undefined')
    expect(report.rewindingPartitions).toEqual(offset === 3 ? ['output:0'] : undefined)
    expect(progressOf(await replace(lost, options))).toEqual([offset, offset])
  })

  test('name the partition whose stuck uploads rewind them to the log start', async () => {
    const world = new World()
    const lost = await BackedUpCluster.start(world)
    for (const topic of ['input', 'stuck']) await lost.base.createTopic(topic)
    lost.highWatermarks.stuck = 20
    await lost.createState(offsets)
    append(lost, offsets, { key: Uint8Array.of(0, 9), value: Uint8Array.of(1) })
    await world.run(2 * recoveryPointMs)
    expect((await lost.plan()).report).toMatchObject({
      groupOffsetsTimeMs: null,
      rewindingPartitions: ['stuck:0'],
    })
  })

  test('use an earlier backup if a full copy lacks their older commits', async () => {
    const { lost, backUp } = await startPipeline()
    await lost.compact(offsets)
    lost.replica(1, shareState).incrementLogStartOffset(1)
    for (const each of lost.backups[0].written()) each.rewrite()
    await backUp()
    expect(progressOf(await replace(lost))).toEqual([3, 3])
  })

  test.each([
    [0, 0],
    [2 * recoveryPointMs, 3],
  ])('survive lost checkpoints (%i ms before)', async (waitMs, offset) => {
    const { world, lost, lose } = await startPipeline()
    lose(world.keys('/checkpoints/'))
    await world.run(waitMs)
    expect(progressOf(await replace(lost))).toEqual([offset, offset])
  })

  test('are not rewound by a failed checkpoint write that takes effect late', async () => {
    const { lost, backUp } = await start()
    let lateWrite
    lost.base.interceptStore((call, method, key) => {
      if (lateWrite || !method.startsWith('put') || !key.includes('/checkpoints/')) return call()
      lateWrite = call
      return outage()
    })
    commit(lost, 3, 'snapshot')
    await backUp()
    commit(lost, 8)
    await backUp()
    lost.base.isStopped = true
    await lateWrite()
    expect(progressOf(await replace(lost))).toEqual([8, 8])
  })

  test('stay rewound if the restored cluster is lost before its first backup', async () => {
    const { world, lost, backUp } = await startPipeline()
    lost.base.isStopped = true
    const second = await BackedUpCluster.start(world)
    second.base.interceptStore((call, method, key) =>
      method === 'put' && key.includes('/backups/topics/') ? outage() : call(),
    )
    await second.restore()
    await second.base.upload({ topic: 'output' })
    await backUp()
    expect(progressOf(await replace(second, { tierId: second.base.tier.id }))).toEqual([3, 3])
  })

  test('are reported if their backup has no checkpoints', async () => {
    const { world, lost } = await startPipeline()
    expect((await lost.plan()).report.mayGroupsSkipInput).toBeUndefined()
    for (const key of world.keys('/backups/topics/').filter(each => each.endsWith('.backup'))) {
      const { hasCheckpoints: _, ...old } = await readJson(world.bucket, 'partition-backup', key)
      await world.bucket.put(key, [encodeJson('partition-backup', old)])
    }
    expect((await lost.plan()).report.mayGroupsSkipInput).toBe(true)
  })

  test('age the recovery point while a partition is offline', async () => {
    const { lost, backUp } = await start()
    lost.highWatermarks.output = -1
    commit(lost, 3)
    await backUp()
    expect(lost.backups[0].recoveryPointAgeMs()).toBeGreaterThanOrEqual(recoveryPointMs)
    delete lost.highWatermarks.output
    await backUp()
    expect(lost.backups[0].recoveryPointAgeMs()).toBe(0)
  })

  test('find a close checkpoint for any upload lag, after a week of commits', () => {
    const [minuteMs, endMs] = [60_000, 7 * 86_400_000]
    let all = []
    for (let wallMs = 0; wallMs <= endMs; wallMs += 30_000)
      all = appendCheckpoint(all, { wallMs }, 10 * minuteMs)
    expect(all).toHaveLength(32)
    const rewindMinutes = lag =>
      (endMs - all.findLast(each => each.wallMs <= endMs - lag * minuteMs).wallMs) / minuteMs
    for (const lag of [1, 5, 8]) expect(rewindMinutes(lag)).toBeLessThanOrEqual(lag + 1)
    for (const lag of [30, 300, 3000]) expect(rewindMinutes(lag)).toBeLessThan(3 * lag)
  })
})

test('a partly uploaded transaction is aborted in every segment that it spans', async () => {
  const { world, lost } = await start()
  for (let count = 0; count < 2; count++) await lost.base.upload({ producers: openTransaction(15) })
  const { base } = await replace(lost)
  expect(base.log().abortedProducerIds).toEqual([7])
  const manifest = await readManifest(world.bucket, (await base.upload()).manifestKey)
  const aborted = [{ producerId: 7, firstOffset: 15, lastOffset: 30 }]
  const segments = await collect(segmentsOf(world.bucket, manifest))
  expect(segments.map(each => each.aborted)).toEqual([undefined, aborted, aborted, undefined])
})

test('a release that ignores the aborts of a restore can neither join nor read it', async () => {
  const { world, lost } = await start()
  await lost.base.upload({ producers: openTransaction(15) })
  const { base } = await replace(lost)
  const manifest = Buffer.from(world.bucket.objects.get(base.log().manifestKey)).toString()
  expect(manifest).toMatch(/^trimaran manifest 2/)
  world.formatVersion = tierFormatVersion
  await expect(replace(lost, { tierId: lost.base.tier.id })).rejects.toThrow('metadata format 4')
})

describe('an incomplete bucket', () => {
  test.each([
    [/manifests\/0+3-/, 20],
    [/segments\/0+3-.*snapshot/, 20],
    [/pages\//, 20],
    [/segments\/0+2-.*chunk/, 10],
  ])('without %s offers the upload that ends at %i', async (pattern, endOffset) => {
    const { world, lost, backUp, lose } = await start()
    await lost.base.uploadSegments(2)
    await backUp()
    lose(world.keys().filter(key => pattern.test(key)))
    await expect(lost.plan()).rejects.toThrow(`previous upload, which ends at offset ${endOffset}`)
    expect((await replace(lost, { allowsIncomplete: true })).base.log().endOffset).toBe(endOffset)
  })

  test.each(['index', 'manifest'])('lacks the last chunk that an old %s lists', async kind => {
    const { world, lost } = await start()
    await lost.base.uploadSegments(12)
    const part = kind === 'index' ? 'index' : 'page'
    const key = world.keys(lost.base.log().topicId).find(each => each.includes(part))
    const [first, ...rest] = await readJson(world.bucket, part, key)
    const entries =
      kind === 'index' ? [first, { ...first, baseOffset: 5 }] : [{ ...first, chunkCount: 2 }]
    await world.bucket.put(key, [encodeJson(part, [...entries, ...rest])])
    await expect(lost.plan()).rejects.toThrow('.000001.chunk does not exist')
  })

  test('offers the previous upload after its manifest was deleted', async () => {
    const { world, lost, lose } = await start()
    const { topicId } = await lost.base.upload({ producers: openTransaction(15) })
    await lost.base.upload()
    lose(world.keys(topicId).filter(key => /manifests\/0+[12]-|segments\/0+3-/.test(key)))
    const { base } = await replace(lost, { allowsIncomplete: true })
    expect(base.log()).toMatchObject({ endOffset: 20, segmentCount: 2, abortedProducerIds: [7] })
    const { log, segments } = await readManifest(world.bucket, base.log().manifestKey)
    expect(log).toEqual(base.log())
    expect(segments.map(each => each.endOffset)).toEqual([10, 20])
  })

  test('offers the previous backup, and does not mistake a lost one for an empty log', async () => {
    const { world, lost, backUp, lose } = await start()
    for (const key of 'ab') {
      lost.put(key, '1')
      await backUp()
    }
    const options = { allowsIncomplete: true, tierId: lost.base.tier.id }
    world.bucket.objects.get(world.keys('.1.chunk')[0])[30]++
    await expect(lost.plan()).rejects.toThrow(/fails its checksum.*the previous backup/)
    lose(world.keys('.1.chunk'))
    await expect(lost.plan()).rejects.toThrow('the previous backup, which ends at offset 1')
    expect(contentOf((await replace(lost, options)).log)).toEqual(['0:a=1'])
    lose(world.keys('/backups/topics/'))
    await expect(planRestore(world.bucket, options)).rejects.toThrow('--exclude-partition state:0')
    const excluding = name => planRestore(world.bucket, { ...options, excludedPartitions: [name] })
    await expect(excluding('state:1')).rejects.toThrow('Cannot exclude state:1')
    await excluding('state:0')
  })

  test('uses the previous metadata only on request', async () => {
    const { world, lost, backUp, lose } = await start()
    await lost.base.deleteTopic('idle')
    await backUp()
    const [summary, snapshot] = world.keys('/metadata/').slice(-2)
    const hasTopic = async options =>
      (await planRestore(world.bucket, options)).image.topicsByName.has('idle')
    world.bucket.objects.set(summary, new Uint8Array())
    expect(await hasTopic({})).toBe(false)
    lose([snapshot])
    await expect(hasTopic({})).rejects.toThrow('may have been revoked')
    expect(await hasTopic({ allowsIncomplete: true })).toBe(true)
  })
})

describe('uploads', () => {
  test('wait for the backup of a new schema, and otherwise send no request for it', async () => {
    const { world, lost } = await start()
    append(lost, '_schemas', { key: Uint8Array.of(1), value: Uint8Array.of(1) })
    const startMs = world.clock.nowMs
    await finish(world, lost.backups[2].schemas.wait())
    expect(world.keys('/backups/topics/')).toHaveLength(2)
    expect(world.clock.nowMs - startMs).toBeLessThan(1000)
    world.requests.length = 0
    await lost.backups[2].schemas.wait()
    expect(world.requests).toEqual([])
  })

  test('continue while the schemas topic stays offline', async () => {
    const { world, lost } = await start()
    lost.highWatermarks['_schemas'] = -1
    lost.put('a', '1')
    await world.run(20_000)
    expect(world.keys('/backups/topics/').join()).not.toContain('.backup')
    await world.run(20_000)
    expect(lost.base.warnings.join()).toContain('the newest schemas may not be backed up')
    const restored = await replace(lost)
    expect(contentOf(restored.log)).toEqual(['0:a=1'])
    expect(schemaIdsOf(restored.image).gap).toBe(1_000_000)
    await world.run(recoveryPointMs)
    const again = await replace(restored, { tierId: restored.base.tier.id })
    expect(schemaIdsOf(again.image).gap).toBe(2_000_000)
  })
})

describe('revoked access', () => {
  const aclOf = (name, permissionType = 3) => ({
    resourceType: 2,
    resourceName: 'orders',
    patternType: 3,
    principal: `User:${name}`,
    host: '*',
    operation: 3,
    permissionType,
  })
  async function grant({ base: { metadata } }, names: string[], password: number) {
    const key = new Uint8Array(32).fill(password)
    const credential = { mechanism: 1, iterations: 4096, salt: key, storedKey: key, serverKey: key }
    const upsertions = names.map(name => ({ name, ...credential }))
    await metadata.request('alterScramCredentials', { deletions: [], upsertions })
    await metadata.request('createAcls', { acls: names.map(name => aclOf(name)) })
  }
  const accessOf = ({ image }) =>
    [
      ...[...image.scramCredentials].map(
        ([user, keys]) => `${user}=${[...keys.values()][0].storedKey[0]}`,
      ),
      ...[...image.acls.values()].map(({ principal }) => principal),
    ]
      .toSorted()
      .join(' ')

  test('stays revoked, even if the cluster is lost right after the response', async () => {
    const { world, lost } = await start()
    await grant(lost, ['admin', 'shop'], 2)
    const revoking = lost.backups[2].backUpRevocation()
    await finish(
      world,
      revoking.then(() => (lost.base.isStopped = true)),
    )
    const cluster = await BackedUpCluster.start(world)
    await grant(cluster, ['admin', 'shop', 'contractor'], 1)
    await cluster.base.metadata.request('createAcls', { acls: [aclOf('denied', 2)] })
    await expect(cluster.restore({ caller: 'admin' })).rejects.toThrow('--keep-user admin')
    await expect(cluster.restore({ caller: 'contractor' })).rejects.toThrow('is not in the backup')
    const { warnings } = await cluster.restore({ caller: 'admin', keptUsers: ['admin'] })
    expect(accessOf(cluster)).toBe('User:admin User:denied User:shop admin=1 shop=2')
    expect(warnings.join()).toMatch(/backup.*: shop.*deleted.*: contractor.*revoked: admin/)
  })

  test.each([
    ['kept its initial password', 2, 0],
    ['changed its initial password', 3, 1],
  ])('is checked for a node that %s', async (_, password, blockerCount) => {
    const world = new World()
    const properties = {
      'node.link.principals': 'User:node',
      'initial.scram.credentials': `SCRAM-SHA-256=[name=node,salt=${Buffer.alloc(32, 2).toString('base64')}]`,
    }
    const lost = await BackedUpCluster.start(world, { properties })
    await lost.base.createTopic('orders')
    await grant(lost, ['node'], password)
    await world.run(recoveryPointMs)
    const cluster = await BackedUpCluster.start(world, { properties })
    await grant(cluster, ['node'], 1)
    expect((await cluster.plan()).report.blockers).toHaveLength(blockerCount)
  })

  test.each([
    ['initial', 0],
    ['changed', 1],
  ])('is checked for a caller whose backup has the %s password', async (password, blockerCount) => {
    const world = new World()
    const key = 'initial.scram.credentials'
    const properties = { [key]: 'SCRAM-SHA-512=[name=admin,password=initial]' }
    const startWith = async (current: string) => {
      const cluster = await BackedUpCluster.start(world, { properties })
      const upsertions = parseCredentials(key, properties[key].replace('initial', current))
      await cluster.base.metadata.request('alterScramCredentials', { deletions: [], upsertions })
      return cluster
    }
    await (await startWith(password)).base.createTopic('orders')
    const { report } = await (await startWith('initial')).plan({ caller: 'admin' })
    expect(report.blockers).toHaveLength(blockerCount)
  })

  const jaas = (options: string) => ({
    'listener.name.a.scram-sha-512.sasl.jaas.config': `ScramLoginModule required ${options};`,
  })
  test.each([
    ['in a JAAS config', jaas("username = admin password = 'initial'"), 0],
    ['only in a comment', jaas('/* username="admin" password="initial" */'), 1],
    ['in an invalid JAAS config', jaas('username="admin" password="initial" ='), 1],
    [
      'for another user',
      { 'initial.scram.credentials': 'SCRAM-SHA-512=[name=admin2,password=initial]' },
      1,
    ],
  ])('is checked for a caller whose password is %s', async (_, properties, blockerCount) => {
    const world = new World()
    const startWithAdmin = async () => {
      const cluster = await BackedUpCluster.start(world, { properties })
      const upsertions = parseCredentials('test', 'SCRAM-SHA-512=[name=admin,password=initial]')
      await cluster.base.metadata.request('alterScramCredentials', { deletions: [], upsertions })
      return cluster
    }
    await (await startWithAdmin()).base.createTopic('orders')
    const { report } = await (await startWithAdmin()).plan({ caller: 'admin' })
    expect(report.blockers).toHaveLength(blockerCount)
  })

  test('includes expired tokens, and those of the new cluster', async () => {
    const { world, lost, backUp } = await start()
    const principal = 'User:shop'
    const token = { owner: principal, requester: principal, renewers: [] }
    const create = ({ base }, tokenId) =>
      base.metadata.request('createDelegationToken', {
        ...token,
        tokenId,
        lifetimeMs: 1e9,
        periodMs: 1e9,
      })
    for (const tokenId of ['valid', 'expired']) await create(lost, tokenId)
    await backUp()
    await lost.base.metadata.request('expireDelegationToken', {
      tokenId: 'expired',
      principal,
      periodMs: -1,
    })
    await world.run(500)
    lost.base.isStopped = true
    const cluster = await BackedUpCluster.start(world)
    await create(cluster, 'new')
    await cluster.restore()
    expect([...cluster.image.delegationTokens.keys()]).toEqual(['valid'])
  })

  test('is a health problem while its backup is overdue', async () => {
    const { world, lost } = await start()
    const slow = Promise.withResolvers()
    lost.base.interceptStore((call, method, key) =>
      method === 'put' && key.includes('/metadata/') ? slow.promise.then(call) : call(),
    )
    await grant(lost, ['shop'], 2)
    await world.run(9_000)
    expect(lost.base.problems).toBe('')
    await world.run(4_000)
    expect(lost.base.problems).toContain('a restore would undo it')
    slow.resolve()
    await world.run(1_000)
    expect(lost.base.problems).toBe('')
  })

  test('is no longer a health problem once a later request has backed it up', async () => {
    const { world, lost } = await start()
    let isDown = true
    lost.base.interceptStore((call, method, key) =>
      isDown && method === 'put' && key.includes('/metadata/') ? outage() : call(),
    )
    await grant(lost, ['shop'], 2)
    await world.run(1_200)
    expect(lost.base.problems).toContain('The store is down')
    isDown = false
    await finish(world, Promise.all(lost.backups.map(each => each.backUpRevocation())))
    await world.run(2_000)
    expect(lost.base.problems).toBe('')
  })

  test('does not include the users of a new cluster if the lost one had no security', async () => {
    const { world } = await start()
    const cluster = await BackedUpCluster.start(world)
    await grant(cluster, ['shop'], 1)
    await cluster.restore()
    expect(accessOf(cluster)).toBe('User:shop shop=1')
  })

  test('is acknowledged with a warning while the store hangs', async () => {
    const { world, lost } = await start()
    lost.base.interceptStore(() => new Promise(() => {}))
    await grant(lost, ['shop'], 2)
    await finish(world, lost.backups[2].backUpRevocation())
    expect(lost.base.warnings.join()).toContain('a restore would undo it')
  })
})

test('a restore names the offsets that a rebuilt manifest lacks, and not their placeholder', async () => {
  const lost = { key: 'tier/segments/placeholder', baseOffset: 10, endOffset: 20, isLost: true }
  const { bucket } = new World()
  const cause = expect.stringMatching(/offsets 10 to 19 were already missing from \S*segments\/ /)
  const check = new ManifestCheck(bucket, () => true)
  expect(await check.findGaps({ pages: [], segments: [lost] }, 0)).toMatchObject([{ cause }])
  await expect(findPartialTransactions(bucket, {}, lost)).rejects.toMatchObject({ message: cause })
})
