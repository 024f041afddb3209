import { dataLossReportWindowMs } from '@trimaran/common'
import { tiersWithUnloadedSchemas } from '@trimaran/metadata'
import { encodeBatch } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { forkTier } from '../src/ownership/takeover.ts'
import { BackedUpCluster, finish, recordsIn, recoveryPointMs } from './support/backed-up-cluster.ts'
import { intervalMs, outage, World } from './support/owning-cluster.ts'

const append = (cluster, topic: string, key: string) =>
  cluster.append(
    encodeBatch({ records: [{ key: Buffer.from(key), value: Buffer.from('x'), timestampMs: 0 }] }),
    topic,
  )

/** The snapshot has the metadata, and empty logs. */
async function withSnapshot(topics = ['_schemas']) {
  const world = new World()
  const original = await BackedUpCluster.start(world)
  for (const topic of topics) await original.createState(topic)
  await world.run(2 * intervalMs)
  const snapshot = original.base.clone()
  async function rollBack({ recovers = false, hasAuthorizer = false } = {}) {
    original.base.isStopped = true
    if (recovers) await snapshot.recover()
    const cluster = new BackedUpCluster(snapshot.start(), { properties: new Map(), hasAuthorizer })
    if (recovers) await world.run(5 * intervalMs)
    return cluster
  }
  return { world, original, snapshot, rollBack }
}

const permit = (cluster, kind = 'allocated') =>
  finish(cluster.base.world, cluster.backups[0].schemaIds.permitNewId(kind))
const warningsOf = cluster => cluster.backups.flatMap(each => each.recovery.warnings()).join('\n')

describe('a new schema ID', () => {
  test('needs the bucket only once, and then has no gap', async () => {
    const { world, original } = await withSnapshot()
    append(original, '_schemas', 'first')
    await world.run(intervalMs)
    expect(await permit(original)).toEqual({ kind: 'allowed', gap: 0 })
    original.backups[0].schemaIds.onAllocated()
    original.base.interceptStore(outage)
    expect(await permit(original)).toEqual({ kind: 'allowed', gap: 0 })
  })

  test('is rejected before and after the detection of a rollback, until a fork', async () => {
    const { world, rollBack } = await withSnapshot()
    await world.run(5 * intervalMs)
    const cluster = await rollBack()
    expect(cluster.base.brokers[0].ownership.rollback.isRolledBack).toBe(false)
    expect(await permit(cluster)).toEqual({ kind: 'rolledBack' })
    await world.run(intervalMs)
    expect(await permit(cluster, 'imported')).toEqual({ kind: 'rolledBack' })
    await finish(world, forkTier(cluster.base.context, cluster.base.tier.id))
    expect(await permit(cluster)).toMatchObject({ kind: 'allowed' })
  })

  test('follows a gap if a clone runs beside this cluster, which may be production', async () => {
    const { world, snapshot } = await withSnapshot()
    await world.run(5 * intervalMs)
    const clone = new BackedUpCluster(snapshot.start(), { properties: new Map() })
    await world.run(5 * intervalMs)
    expect((await permit(clone)).gap).toBeGreaterThanOrEqual(100_000)
  })

  test('follows a gap if the lease is valid, but the bucket has later schemas', async () => {
    const { world, original } = await withSnapshot()
    append(original, '_schemas', 'later')
    await world.run(intervalMs)
    const base = original.base.restart().start()
    const cluster = new BackedUpCluster(base, { properties: new Map() })
    // The rolled-back log is backed up first, so the later schemas are only in a held backup.
    cluster.highWatermarks['_schemas'] = 0
    await world.run(5 * intervalMs)
    expect((await permit(cluster)).gap).toBeGreaterThanOrEqual(100_000)
  })

  test.for([
    ['down', outage, 0],
    ['unresponsive', () => new Promise(() => {}), 3],
  ])('follows a gap if the store is %s', async ([, interceptor, retries]) => {
    const { original } = await withSnapshot()
    original.base.interceptStore(interceptor)
    for (let retry = 0; retry < retries; retry++)
      expect(await permit(original)).toEqual({ kind: 'checking' })
    expect((await permit(original)).gap).toBeGreaterThanOrEqual(100_000)
  })
})

describe('a quorum recovery', () => {
  test.for([[['_schemas']], [['state']]])(
    'offers the later schemas to the registry, if the snapshot has %j',
    async ([topics]) => {
      const { world, original, rollBack } = await withSnapshot(topics)
      if (!topics.includes('_schemas')) await original.createState('_schemas')
      for (const key of ['a', 'b']) {
        append(original, '_schemas', key)
        await world.run(intervalMs)
      }
      const oldKeys = world.keys(`${original.base.tier.id}/backups/`)
      const cluster = await rollBack({ recovers: true })
      await world.run(10 * recoveryPointMs)
      expect(world.keys('/backups/')).toEqual(expect.arrayContaining(oldKeys))
      expect(tiersWithUnloadedSchemas(cluster.image)).toEqual([original.base.tier.id])
      const { schemaBackups } = cluster.backups[1]
      const [key, ...others] = await schemaBackups.unloadedKeys()
      const read = async offset =>
        recordsIn(await schemaBackups.read(key, offset)).map(each => `${Buffer.from(each.key)}`)
      expect([others, await read(0), await read(1), await read(2)]).toEqual([
        [],
        ['a', 'b'],
        ['b'],
        [],
      ])
      await expect(schemaBackups.read(oldKeys[0], 0)).rejects.toThrow('not a schema backup')
      expect(warningsOf(cluster)).toBe('')
    },
  )

  async function recoverAfterChanges(hasAuthorizer: boolean) {
    const { world, original, rollBack } = await withSnapshot(['state', '__consumer_offsets'])
    await original.base.createTopic('refunds')
    await original.base.upload({ topic: 'refunds' })
    for (const topic of ['state', '__consumer_offsets']) append(original, topic, 'later')
    const deny = { resourceType: 2, resourceName: 'state', patternType: 3, permissionType: 2 }
    const acls = [{ ...deny, principal: 'User:eve', host: '*', operation: 3 }]
    await original.base.metadata.request('createAcls', { acls })
    await world.run(recoveryPointMs)
    return rollBack({ recovers: true, hasAuthorizer })
  }

  test('reports for an hour what else the bucket has from after the snapshot', async () => {
    const cluster = await recoverAfterChanges(false)
    for (const text of ['1 topic(s) (refunds)', 'ACLs', 'topic(s) (state)', 'group offsets'])
      expect(warningsOf(cluster)).toContain(text)
    cluster.base.clockSkewMs = dataLossReportWindowMs
    expect(warningsOf(cluster)).toBe('')
  })

  test('names the topics only in the log if there is an authorizer', async () => {
    const cluster = await recoverAfterChanges(true)
    expect(warningsOf(cluster)).toContain("1 topic(s) (see the node's log)")
    expect(warningsOf(cluster)).not.toMatch(/refunds|state/)
    expect(cluster.base.warnings).toContainEqual(expect.stringContaining('refunds'))
  })

  test('reports nothing if the metadata were current, and neither does a fork', async () => {
    const { world, original, rollBack } = await withSnapshot(['state'])
    const recovered = await rollBack({ recovers: true })
    expect([warningsOf(recovered), tiersWithUnloadedSchemas(recovered.image)]).toEqual(['', []])
    const base = recovered.base.clone()
    append(recovered, 'state', 'later')
    await recovered.base.createTopic('refunds')
    await world.run(recoveryPointMs)
    await finish(world, forkTier(base.context, base.tier.id))
    const fork = new BackedUpCluster(base.start(), { properties: new Map() })
    await world.run(recoveryPointMs)
    expect(fork.base.tier.inherited.at(0).id).toBe(original.base.tier.id)
    expect(warningsOf(fork)).toBe('')
  })
})
