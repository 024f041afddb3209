import { enforcesSubnets } from '@trimaran/metadata'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { basename, join } from 'node:path'
import { Prng } from '@trimaran/common'
import { formatOrVerifyDirectory, readSecondaryIdentity } from '@trimaran/config/data-directory'
import { loadConfig } from '@trimaran/config/server-config'
import { segmentFileName } from '@trimaran/log/directory/file-names'
import { parsePlacementFile } from '@trimaran/log/placement-file'
import { encodeBatch } from '@trimaran/protocol'
import { NodeDisk } from '@trimaran/storage/node-disk'
import { readStore } from '@trimaran/storage/quorum-store/recovery-files'
import { expect, onTestFinished, test, vi } from 'vitest'
import { importNode } from '../../cli/src/commands/import.ts'
import { openDiskStorage } from '../../server/src/directories/node-storage.ts'
import { verifiedCheckpoint } from '../../storage/src/quorum-checkpoint.ts'
import { executeImport, planImport } from '@trimaran/kafka-import'
import { assignPartitionsToLogDirs } from '../src/targets.ts'
import * as kafka from '@trimaran/test-support/kafka-import/kafka-node'

const { config, firstSegment, record, writeFiles } = kafka

/** A node with `orders` in directory a, `prices` in directory b, and a separate metadata log. */
function createNode(records: Uint8Array[] = []) {
  const root = kafka.temporaryDirectory()
  const sources = ['a', 'b', 'metadata'].map(name => join(root, 'kafka', name))
  const [a, b, metadata] = sources
  for (const path of sources) kafka.formatDirectory(path)
  fs.rmSync(join(metadata, '.kafka_cleanshutdown'))
  const values = [
    kafka.broker(1, [a, b].map(kafka.idOf)),
    ...kafka.topic('orders'),
    ...kafka.topic('prices'),
    ...records,
  ]
  const log = kafka.writeMetadataLog(metadata, [{ epoch: 1, values }])
  kafka.writePartition(a, 'orders', ['1', '2', '3'])
  kafka.writePartition(b, 'prices', ['1', '2'])
  const target = join(root, 'new data')
  const plan = (changes: object = {}, paths = sources, options = {}) =>
    planImport(
      paths,
      {
        ...loadConfig({ overrides: { 'log.dirs': target } }),
        ...changes,
      },
      options,
    )
  const claim = () => formatOrVerifyDirectory(target, { clusterId: null, nodeId: 1 }, new Prng(1))
  return { root, a, b, metadata, log, target, plan, claim }
}

const ignoreProgress = (): void => {}

test('partitions are spread over the targets with their checkpoints, and the source is unchanged', async () => {
  const { root, a, b, target, plan, claim } = createNode()
  writeFiles(a, {
    'log-start-offset-checkpoint': '0\n2\norders 0 2\nprices 0 99\n',
    [`orders-0/${firstSegment}.deleted`]: 'x',
    [`orders-0/${firstSegment}.swap`]: 'x',
    [`orders-0/${firstSegment}.cleaned`]: 'x',
    'old-0.abc-delete/x': '',
    'old-1.abc-stray/x': '',
    'prices-0.abc-future/x': '',
  })
  writeFiles(b, {
    'log-start-offset-checkpoint': '0\n1\nprices 0 1\n',
    [`prices-0/${firstSegment}.swap`]: 'x',
  })
  fs.chmodSync(join(a, 'orders-0', firstSegment), 0o400)
  const [second, before] = [join(root, 'second'), kafka.describeTree(join(root, 'kafka'))]
  const planned = await plan({ logDirs: [target, second] })
  expect(fs.readdirSync(root)).toEqual(['kafka'])
  expect(planned.warnings).toEqual([
    expect.stringContaining('old-1.abc-stray'),
    expect.stringContaining('prices-0.abc-future'),
  ])
  let copiedBytes = 0
  await executeImport(planned, bytes => (copiedBytes = bytes))
  const read = (...names: string[]) => fs.readFileSync(join(...names), 'latin1')
  expect(copiedBytes).toBe(planned.placements[0].sizeBytes + planned.placements[1].sizeBytes)
  expect(read(target, 'orders-0', firstSegment)).toBe(read(a, 'orders-0', firstSegment))
  expect(fs.statSync(join(target, 'orders-0', firstSegment)).mode & 0o777).toBe(0o600)
  expect(fs.readdirSync(join(target, 'orders-0'))).toEqual([firstSegment, 'partition.metadata'])
  expect(fs.readdirSync(join(second, 'prices-0'))).toContain(`${firstSegment}.swap`)
  expect(read(target, 'log-start-offset-checkpoint')).toMatch(/^0\n2\norders 0 2\n@trimaran_/)
  expect(read(second, 'log-start-offset-checkpoint')).toMatch(/^0\n2\nprices 0 1\n@trimaran_/)
  expect(read(second, '.kafka_cleanshutdown')).toBe(read(a, '.kafka_cleanshutdown'))
  expect(claim()).toMatchObject({
    clusterId: kafka.clusterId,
    directoryId: planned.image.brokers.get(1).logDirs[0],
  })
  const { primaryId, directoryId } = readSecondaryIdentity(second, claim())
  const placements = parsePlacementFile(
    fs.readFileSync(join(target, 'replica-placement')),
    primaryId,
    '',
  )
  expect(placements.replicas).toMatchObject([
    { topicId: kafka.idOf('orders'), directoryId: primaryId },
    { topicId: kafka.idOf('prices'), directoryId },
  ])
  expect(kafka.describeTree(join(root, 'kafka'))).toEqual(before)
})

test('a node rejects an interrupted import, and a rerun replaces only its own files', async () => {
  const { a, target, plan, claim } = createNode()
  const restartKafka = () => kafka.writePartition(a, 'orders', ['1', '2', '3', '4'])
  await expect(executeImport(await plan(), restartKafka)).rejects.toThrow(
    'changed during the import',
  )
  const interrupt = () => {
    throw new Error('interrupted')
  }
  await expect(executeImport(await plan(), interrupt)).rejects.toThrow('interrupted')
  expect(claim).toThrow(/trimaran import.*unfinished import/)
  for (const name of ['notes.txt', 'backup-2024', 'quorum/orders-0']) {
    writeFiles(target, { [name]: '' })
    await expect(plan()).rejects.toThrow(`it contains ${basename(name)}`)
    fs.rmSync(join(target, name))
  }
  // The previous plan determines what is deleted, even if the source has changed since.
  fs.rmSync(join(a, 'orders-0', firstSegment))
  await executeImport(await plan(), ignoreProgress)
  expect(claim().clusterId).toBe(kafka.clusterId)
  await expect(plan()).rejects.toThrow(`${target} is not empty`)
})

test('only one of two concurrent imports writes to the target', async () => {
  const planned = await createNode().plan()
  const results = await Promise.allSettled([1, 2].map(() => executeImport(planned, ignoreProgress)))
  expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected'])
})

test('unusable paths and settings are rejected by name', async () => {
  const { root, a, b, metadata, log, target, plan } = createNode()
  const [link, other, file] = [join(root, 'link'), join(root, 'other'), join(root, 'file')]
  fs.symlinkSync(a, link)
  kafka.formatDirectory(other, 2)
  writeFiles(root, { file: '', 'zk/meta.properties': 'version=0\nbroker.id=1\n' })
  const before = kafka.describeTree(root)
  for (const path of [a, join(a, 'new'), join(link, 'new'), root])
    await expect(plan({ logDirs: [path] })).rejects.toThrow(`overlaps Kafka's directory ${a}`)
  await expect(plan({ metadataDirectory: metadata })).rejects.toThrow('-o metadata.log.dir=')
  await expect(plan({ logDirs: [target, join(target, 'x')] })).rejects.toThrow(
    `${target}/x overlap`,
  )
  await expect(plan({ logDirs: [join(file, 'x')] })).rejects.toThrow(`${file} is not a directory`)
  await expect(plan({ logDirs: [other] })).rejects.toThrow(`${other} is not empty`)
  await expect(plan({ nodeId: 2 })).rejects.toThrow(`${log} belongs to node 1`)
  await expect(plan({ isClusterIdGiven: true, clusterId: 'x' })).rejects.toThrow('cluster ID is x')
  await expect(plan({}, [target])).rejects.toThrow(`${target} cannot be read: no such file`)
  await expect(plan({}, [root])).rejects.toThrow(`${root} is not a Kafka log directory`)
  await expect(plan({}, [a, other])).rejects.toThrow(`${other} belongs to node 2`)
  await expect(plan({}, [a, b])).rejects.toThrow('metadata.log.dir')
  await expect(plan({}, [join(root, 'zk')])).rejects.toThrow('ZooKeeper')
  const errors = async (...args: Parameters<typeof plan>) => (await plan(...args)).errors.join()
  expect(await errors({}, [a, metadata])).toContain(`directory.id=${kafka.idOf(b)}`)
  expect(await errors({ voters: [] })).toContain('has the voters [1]')
  expect(await errors({ roles: { broker: true } })).toContain('Add controller')
  expect(await errors({ roles: { controller: true } })).toContain('Add broker')
  expect(await errors({}, [a, link, b, metadata])).toBe('')
  expect(kafka.describeTree(root)).toEqual(before)
})

test.each([
  ['errors', 'Topic orders uses tiered', config(2, 'orders', 'remote.storage.enable', 'true')],
  ['errors', 'segment.bytes of topic orders', config(2, 'orders', 'segment.bytes', '100')],
  ['errors', 'min.insync.replicas of broker 1', config(4, '1', 'min.insync.replicas', '2')],
  ['errors', 'ssl.client.auth of broker 1', config(4, '1', 'ssl.client.auth', 'required')],
  ['errors', 'ZooKeeper', record('ZkMigrationStateRecord', { zkMigrationState: 1 })],
  ['errors', 'ACL of User:a', record('AccessControlEntryRecord', { principal: 'User:a' })],
  ['warnings', 'message.format.version', config(2, 'orders', 'message.format.version', '3.0')],
  ['warnings', 'cordoned.log.dirs', config(4, '1', 'cordoned.log.dirs', '/disk1')],
  ['warnings', 'subscription apps', config(16, 'apps', 'interval.ms', '1000')],
])('%s name unsupported metadata: %s', async (level, text, value) => {
  const plan = await createNode([value]).plan()
  expect(plan).toMatchObject({ errors: [], warnings: [], [level]: [expect.stringContaining(text)] })
  expect(plan.image.configs.size).toBe(0)
})

const metadataVersion = (featureLevel: number) =>
  record('FeatureLevelRecord', { name: 'metadata.version', featureLevel })

test('the metadata of Kafka 4.4 is imported in the format that enforces subnets', async () => {
  const { plan } = createNode([
    metadataVersion(33),
    record('UnregisterControllerRecord', { controllerId: 4 }),
    config(2, 'orders', 'max.decompressed.message.bytes', '1000'),
  ])
  const { errors, warnings, image } = await plan()
  expect([errors, warnings, image.formatVersion]).toEqual([[], [], 6])
})

test.each([
  ['warnings', 'ALLOW', 3],
  ['errors', 'DENY', 2],
])('%s name a subnet %s until it is deleted', async (level, _name, permissionType) => {
  const id = kafka.idOf('acl')
  const resource = { resourceType: 2, resourceName: 'orders', patternType: 3 }
  const entry = { principal: 'User:a', host: '10.0.0.0/8', operation: 3, permissionType }
  const records = [
    record('AccessControlEntryRecord', { id, ...resource, ...entry }),
    metadataVersion(30),
  ]
  const before = await createNode(records).plan()
  expect(before[level].join()).toContain('subnet 10.0.0.0/8')
  expect([enforcesSubnets(before.image), before.image.formatVersion]).toEqual([false, 2])
  const removal = record('RemoveAccessControlEntryRecord', { id })
  expect((await createNode([...records, removal]).plan())[level]).toEqual([])
  // From 4.4-IV1, Kafka is known to enforce it.
  const { errors, warnings, image } = await createNode([...records, metadataVersion(32)]).plan()
  expect([...errors, ...warnings].join()).not.toContain('subnet')
  expect([enforcesSubnets(image), image.formatVersion]).toEqual([true, 6])
})

test('a deleted tiered topic is accepted, and an unknown record type is not', async () => {
  const tiered = config(2, 'orders', 'remote.storage.enable', 'true')
  const removal = record('RemoveTopicRecord', { topicId: kafka.idOf('orders') })
  expect((await createNode([tiered, removal]).plan()).errors).toEqual([])
  await expect(createNode([Uint8Array.of(1, 99, 0)]).plan()).rejects.toThrow(
    'unknown metadata record type 99',
  )
})

const legacySegment = Buffer.alloc(40).fill(28, 11, 12).fill(1, 16, 17)

test.each([
  [`orders-0/${firstSegment}`, '', /orders-0 is in both .*a.orders-0 and .*b.orders-0/],
  ['moved-0.abc-future/x', '', /moved-0 is missing/],
  ['prices-0/partition.metadata', '', /partition.metadata is missing or corrupt/],
  ['log-start-offset-checkpoint', '0\n2\n', /log-start-offset-checkpoint is corrupt/],
  [`prices-0/${firstSegment}`, legacySegment, /prices-0.* has message format v0 or v1/],
])('an unusable %s is rejected', async (name, content, error) => {
  const { b, plan } = createNode()
  writeFiles(b, { [name]: content })
  expect((await plan()).errors).toEqual([expect.stringMatching(error)])
})

test('without a clean shutdown marker, the shutdown counts as unclean', async () => {
  const { b, plan } = createNode()
  fs.rmSync(join(b, '.kafka_cleanshutdown'))
  expect(await plan()).toMatchObject({
    cleanShutdownMarker: null,
    warnings: [expect.stringContaining('did not shut down cleanly')],
  })
})

test.each([
  [{ replicas: [1], isr: [1] }, 'errors'],
  [{ isr: [1] }, 'errors'],
  [{ isr: [], leader: -1, lastKnownElr: [2] }, 'errors'],
  [{ isr: [1, 2] }, 'warnings'],
  [{ isr: [1], eligibleLeaderReplicas: [2] }, 'warnings'],
])('a missing replica with %j is reported in the %s', async (state, level) => {
  const { a, plan } = createNode(kafka.topic('lost', [1, 2], state))
  expect(await plan()).toMatchObject({
    cleanShutdownMarker: null,
    errors: [],
    [level]: [expect.stringContaining('lost-0 has no directory')],
  })
  fs.mkdirSync(join(a, 'lost-0'))
  expect(await plan()).toMatchObject({ cleanShutdownMarker: null, errors: [] })
})

test('a running Kafka whose lock is not visible is detected by its metadata log', async () => {
  const { a, log, plan } = createNode()
  writeFiles(a, { '.lock': '' })
  const planning = plan()
  fs.appendFileSync(join(log, firstSegment), 'x')
  expect((await planning).errors).toEqual([expect.stringContaining(`Kafka is running on ${log}`)])
})

test('warnings name topics with unclean elections, but not streams groups or their configs', async () => {
  const { a, plan } = createNode([
    ...kafka.topic('logs', [2, 3]),
    config(4, '', 'unclean.leader.election.enable', 'true'),
    config(32, 'app', 'streams.num.standby.replicas', '1'),
    record('FeatureLevelRecord', { name: 'streams.version', featureLevel: 1 }),
  ])
  const records = [
    ['old', Buffer.alloc(1)],
    ['app', Buffer.alloc(1)],
    ['old', null],
  ].map(([id, value]) => ({
    key: Buffer.from(`\0\x11\0\x03${String(id)}`),
    value,
    timestampMs: 0,
  }))
  kafka.writePartition(a, '__consumer_offsets', [])
  writeFiles(a, { [`__consumer_offsets-0/${firstSegment}`]: encodeBatch({ records }) })
  expect((await plan()).warnings).toEqual([expect.stringContaining('Topic logs allows unclean')])
})

test('placement skips a full volume, and counts a shared volume once', () => {
  const folders = [{ sizeBytes: 4e9 }, { sizeBytes: 4e9 }]
  const findings = []
  const place = (volumes: object) =>
    assignPartitionsToLogDirs(folders, new Map(Object.entries(volumes)), findings)
  expect(place({ a: { freeBytes: 1e9 }, b: { freeBytes: 9e9 } })).toMatchObject([
    { sizeBytes: 0 },
    { sizeBytes: 8e9 },
  ])
  const shared = { freeBytes: 5e9 }
  place({ a: shared, b: shared })
  expect(findings).toEqual([
    {
      level: 'error',
      blocksCopy: true,
      message: expect.stringContaining('in a, b. Free another 3 GB'),
    },
  ])
})

test('the quorum checkpoint matches the store, and only the snapshot counts as committed', async () => {
  const { root, target, plan, claim } = createNode()
  await executeImport(await plan(), ignoreProgress)
  const { durable } = await readStore(join(target, 'quorum'))
  const location = { logDirectory: basename(target), directoryId: claim().directoryId }
  expect(verifiedCheckpoint(durable, new NodeDisk(root), location)).toEqual({
    history: durable.vote.history,
    epoch: durable.vote.epoch,
    committedOffset: durable.snapshot.id.endOffset,
  })
})

test('an import that is interrupted while removing its markers can be rerun', async () => {
  const { root, target, plan, claim } = createNode()
  const targets = { logDirs: [target, join(root, 'second')], metadataDirectory: join(root, 'raft') }
  const remove = vi.spyOn(fs, 'rmSync')
  const restore = (): void => {
    remove.mockRestore()
    syncBuiltinESMExports()
  }
  syncBuiltinESMExports()
  onTestFinished(restore)
  remove.mockImplementation(path => {
    if (path === join(target, 'bootstrap.checkpoint')) throw new Error('interrupted')
    fs.unlinkSync(path)
  })
  await expect(executeImport(await plan(targets), ignoreProgress)).rejects.toThrow('interrupted')
  restore()
  await executeImport(await plan(targets), ignoreProgress)
  expect(claim().clusterId).toBe(kafka.clusterId)
})

test('the command explains when an import becomes stale', async () => {
  const { a, b, metadata, target } = createNode()
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  await importNode([a, b, metadata], { override: [`log.dirs=${target}`] })
  expect(write.mock.calls.join()).toMatch(/import all nodes again.*Never import a node after/s)
})

test("a node rejects Kafka's metadata directory, unless it already has a store there", async () => {
  const { root, metadata, target } = createNode()
  const options = { dataDirectory: target, clusterId: null, nodeId: 1, random: new Prng(1) }
  const start = async (metadataDirectory: string) =>
    (await openDiskStorage({ ...options, metadataDirectory, onFailure: () => {} })).close()
  const before = kafka.describeTree(root)
  await expect(start(metadata)).rejects.toThrow(`${metadata} holds data of Apache Kafka`)
  expect(kafka.describeTree(root)).toEqual(before)
  const shared = join(root, 'shared')
  await start(shared)
  kafka.writeMetadataLog(shared, [])
  await start(shared)
})

test('created directories are private, and existing ones keep their mode', async () => {
  const { root, target, plan } = createNode()
  const second = join(root, 'disk', 'second')
  fs.mkdirSync(target)
  fs.chmodSync(target, 0o755)
  await executeImport(await plan({ logDirs: [target, second] }), ignoreProgress)
  const modes = [target, join(target, 'quorum'), second].map(path => fs.statSync(path).mode & 0o777)
  expect(modes).toEqual([0o755, 0o700, 0o700])
})

test.each([
  ['a gap', 'delete', 5, {}, true],
  [
    'a gap and a corrupt index',
    'delete',
    5,
    { [`orders-0/${segmentFileName(0, 'index')}`]: 'x'.repeat(8) },
    true,
  ],
  ['no gap', 'delete', 3, {}, false],
  ['compaction', 'compact', 5, {}, false],
  [
    'a gap before its start',
    'delete',
    5,
    { 'log-start-offset-checkpoint': '0\n1\norders 0 5\n' },
    false,
  ],
])('a partition with %s is checked for missing segments', async (_, policy, next, files, warns) => {
  const { a, plan } = createNode([config(2, 'orders', 'cleanup.policy', policy)])
  writeFiles(a, { ...files, [`orders-0/${segmentFileName(next, 'log')}`]: '' })
  const message = expect.stringContaining('orders-0 has no segment for offsets 3 to 4')
  expect((await plan()).warnings).toEqual(warns ? [message] : [])
})

test('a warning names partitions without an ISR or ELR, and ACLs need an authorizer', async () => {
  const acl = {
    resourceType: 2,
    resourceName: 'a',
    patternType: 3,
    operation: 3,
    permissionType: 3,
  }
  const { plan } = createNode([
    ...kafka.topic('offline', [2, 3], { isr: [], leader: -1 }),
    record('AccessControlEntryRecord', { ...acl, principal: 'User:a', host: '*' }),
  ])
  const offline = expect.stringContaining('offline-0 has an empty ISR and ELR')
  expect((await plan()).errors).toEqual([expect.stringContaining('--allow-no-authorizer')])
  expect(await plan({}, undefined, { allowsNoAuthorizer: true })).toMatchObject({
    errors: [],
    warnings: [offline, expect.stringContaining('not be enforced')],
  })
  const enforcing = await plan({ links: { authorizer: {} } })
  expect(enforcing).toMatchObject({ errors: [], warnings: [offline] })
})

test("Kafka's authorizer must not be dropped even if it has no ACLs", async () => {
  const kafkaProperties = new Map([['authorizer.class.name', 'StandardAuthorizer']])
  const { errors } = await createNode().plan({}, undefined, { kafkaProperties })
  expect(errors).toEqual([expect.stringContaining('--allow-no-authorizer')])
})

test('the default data directory is not a target', async () => {
  const options = { override: [], dryRun: true }
  await expect(importNode(createNode().sources, options)).rejects.toThrow('-o log.dirs=')
})

test('a broker that was migrated from ZooKeeper keeps its meta.properties of version 0', async () => {
  const { a, b, metadata, plan } = createNode()
  for (const path of [a, b, metadata]) {
    const ids = `broker.id=1\ncluster.id=${kafka.clusterId}\ndirectory.id=${kafka.idOf(path)}\n`
    writeFiles(path, { 'meta.properties': `version=0\n${ids}` })
  }
  expect(await plan()).toMatchObject({ errors: [], warnings: [] })
  // A broker in ZooKeeper mode creates a metadata log as soon as the migration is enabled.
  kafka.writeMetadataLog(metadata, [])
  expect((await plan()).errors).toEqual([expect.stringContaining('Finalize the migration')])
})

test('partitions may be logged in any order, but none may be missing', async () => {
  const partitions = (...ids: number[]) =>
    ids.map(partitionId => kafka.topic('orders', [2], { partitionId, leaderEpoch: partitionId })[1])
  const { errors, image } = await createNode(partitions(3, 1, 4, 2)).plan()
  expect(errors).toEqual([])
  const epochs = image.topicsByName.get('orders').partitions.map(each => each.leaderEpoch)
  expect(epochs.slice(1)).toEqual([1, 2, 3, 4])
  expect((await createNode(partitions(3, 1)).plan()).errors).toEqual([
    expect.stringContaining('no partition 2 of topic orders'),
  ])
})

test(
  "root imports private files of Kafka's user as the owner of the target",
  { tags: 'needs-root' },
  async () => {
    const { root, a, target, plan } = createNode()
    const [kafkaUid, nodeUid] = [1234, 1235]
    const listAll = path => fs.readdirSync(path, { recursive: true }).map(name => join(path, name))
    fs.chmodSync(root, 0o755)
    for (const path of listAll(root)) fs.chownSync(path, kafkaUid, kafkaUid)
    fs.chmodSync(a, 0o700)
    fs.mkdirSync(target)
    fs.chownSync(target, nodeUid, nodeUid)
    const segment = join('orders-0', firstSegment)

    fs.chownSync(join(a, segment), 0, 0)
    fs.chmodSync(join(a, segment), 0o600)
    await expect(executeImport(await plan(), ignoreProgress)).rejects.toThrow("Kafka's user")
    fs.chownSync(join(a, segment), kafkaUid, kafkaUid)
    await executeImport(await plan(), ignoreProgress)

    expect(process.geteuid()).toBe(0)
    expect(new Set(listAll(target).map(path => fs.statSync(path).uid))).toEqual(new Set([nodeUid]))
    expect(fs.readFileSync(join(target, segment))).toEqual(fs.readFileSync(join(a, segment)))
  },
)
