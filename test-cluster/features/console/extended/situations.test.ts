/**
 * The console in a browser, on a cluster with two racks, two log directories per node, tiered
 * storage and an external schema registry.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterClient } from '@trimaran/client'
import { writeFrame } from '@trimaran/schema/wire-format'
import { startCluster } from 'trimaran'
import { describe, expect, onTestFinished } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { credentials, MockS3, sendError } from '@trimaran/test-support/object-store/mock-s3'
import { allowsHanging, hang } from '@trimaran/test-support/testkit/transactions'
import { s3Settings } from '../../../support/s3-server.ts'
import { fastTieringSettings, readOffsets, tieredTopicConfigs } from '../../../support/tiering.ts'
import { fill } from '../support/admin-cluster.ts'
import { confirmByName, expectRows, fieldOf, walksOn } from '../support/browser-test.ts'
import { registryPassword, startMockRegistry } from '../support/mock-registry.ts'
import {
  resetShareGroup,
  resetStreamsGroup,
  watchReconciliation,
  watchShareLag,
} from '../support/modern-group-steps.ts'
import { launch, Viewer } from '../viewer.ts'

const rackFile = join(scratchDirectory(), 'rack')

const walk = walksOn(async stack => {
  const s3 = stack.adopt(await new MockS3().listen(), each => each.close())
  const registry = stack.use(await startMockRegistry())
  // All nodes get the same configuration, so the file changes before the third one is added.
  writeFileSync(rackFile, 'east')
  const config = {
    ...allowsHanging,
    ...fastTieringSettings,
    ...s3Settings({ ...credentials, endpoint: s3.endpoint, bucket: 'tiered', region: 'us-east-1' }),
    'remote.log.recovery.point.ms': 1000,
    'broker.rack.file': rackFile,
    'console.schema.registry.url': registry.url,
  }
  const cluster = stack.use(await startCluster({ nodes: 2, logDirs: 2, console: true, config }))
  writeFileSync(rackFile, 'west')
  await cluster.addNode()
  const { bootstrapServers } = cluster
  const client = stack.adopt(new ClusterClient({ bootstrapServers }), each => each.close())
  await cluster.createTopic({ name: 'jobs', partitions: 2 })
  await fill(client, 'jobs', { count: 100 })
  const viewer = await Viewer.at(stack.use(await launch()), cluster.consoleLink(1))
  return { cluster, bootstrapServers, client, s3, registry, viewer }
})

describe('an external registry', () => {
  const credentialsAdvice = 'Check the credentials in console.schema.registry.url.'
  const addressAdvice =
    'Check that console.schema.registry.url is the address of a schema registry.'
  const healthAdvice = 'Check that the registry is running and healthy.'

  walk('that fails is reported with what to check, until it recovers', async stage => {
    const { registry, viewer } = stage
    for (const [fault, problem, advice] of [
      [401, 'status 401.', credentialsAdvice],
      [403, 'status 403: Mock failure.', credentialsAdvice],
      [404, 'status 404.', addressAdvice],
      ['login page', 'is not JSON.', addressAdvice],
      [500, 'status 500: Mock failure.', healthAdvice],
      ['reset', 'is unreachable (ECONNRESET).', healthAdvice],
      ['hang', 'timed out after 3 s.', healthAdvice],
    ] as const) {
      registry.fault = fault
      for (const hash of ['#/schemas', '#/schemas/parcels-value']) {
        await viewer.open(hash)
        await viewer.sees(`${problem} ${advice}`)
        expect(await viewer.page.locator('body').innerText()).not.toContain(registryPassword)
      }
    }
    await viewer.shoot('registry-hangs', 'light')
    registry.fault = null
    await viewer.open('#/schemas')
    await expectRows(viewer, 'Subjects').toMatchObject([{ Subject: 'parcels-value' }])
    await viewer.open('#/schemas/absent')
    await viewer.sees('Subject absent does not exist.')
  })

  walk('that fails leaves records readable, and a search says what it missed', async stage => {
    const { cluster, registry, viewer } = stage
    for (const [id, fault, problem] of [
      [1, 401, `status 401. ${credentialsAdvice}`],
      [2, 'hang', healthAdvice],
    ] as const) {
      const name = `parcels-${id}`
      await cluster.createTopic({ name, records: [{ value: writeFrame(id, Buffer.of(6)) }] })
      registry.fault = fault
      await viewer.open(`#/topics/${name}/records`)
      await viewer.sees(`0x000000000${id}06`)
      await viewer.sees(`The schema ${id} cannot be used`)
      await viewer.open(`#/topics/${name}/records?filter=value.grams%3D3`)
      await viewer.sees('The fields of 1 record were not searched.')
      await viewer.sees(problem)
    }
    await viewer.click('Produce…')
    await viewer.sees("The record was not checked against the topic's schemas.")
    registry.fault = null
    await cluster.createTopic({
      name: 'parcels',
      records: [{ value: writeFrame(3, Buffer.of(6)) }],
    })
    await viewer.open('#/topics/parcels/records?filter=value.grams%3D3')
    await viewer.sees('1 match')
  })
})

describe('a tiered topic', () => {
  const firstMs = Date.now() - 3_600_000

  /** Writes three segments of 100 records, of which only the last stays on the nodes' disks. */
  async function createTiered({ cluster, client }, name: string): Promise<void> {
    await cluster.createTopic({ name, replicationFactor: 2, configs: tieredTopicConfigs(1 << 20) })
    for (const at of [0, 1, 2])
      await fill(client, name, { count: 100, valueBytes: 8000, firstMs: firstMs + at * 100_000 })
    await expect.poll(() => readOffsets(client, name, 'localStart')).toEqual([200])
  }

  walk('shows its local and remote sizes, is read remotely, and is deleted', async stage => {
    const { cluster, viewer } = stage
    await createTiered(stage, 'archive')
    await viewer.open('#/topics')
    await expectRows(viewer, 'Topics').toEqual(
      expect.arrayContaining([
        expect.objectContaining({
          Name: 'archive',
          Records: '300',
          Local: '1.6 MB',
          Remote: '2.4 MB',
        }),
        expect.objectContaining({ Name: 'jobs', Remote: '–' }),
      ]),
    )
    await viewer.open(`#/topics/archive/records?from=time&start=${firstMs + 5000}`)
    await viewer.sees('of up to 295.')
    await viewer.sees('Partition 0, offset 5')
    await viewer.click('More')
    await viewer.click('Delete topic…')
    await viewer.sees('about 300 records (1.6 MB across all replicas).')
    await viewer.sees('Its 2.4 MB in tiered storage is deleted too.')
    await confirmByName(viewer, 'archive')
    await expect.poll(() => cluster.topicNames()).not.toContain('archive')
  })

  walk('points to tiered storage when the object store fails or hangs', async stage => {
    const { s3, viewer } = stage
    await createTiered(stage, 'vault')
    const failAll = fault => void (s3.faults = Array.from({ length: 10_000 }, () => fault))
    onTestFinished(() => void (s3.faults = []))
    failAll(response => sendError(response, 403, 'AccessDenied'))
    await viewer.open('#/topics/vault/records?from=oldest')
    await viewer.sees(/could not read its disk or tiered storage.*Overview/)
    await viewer.sees('Nothing read so far')
    s3.faults = []
    await viewer.click('Try again')
    await viewer.sees('The first 100 records')

    // These records are in a segment that no node has cached.
    await createTiered(stage, 'cellar')
    const held: (() => Promise<void>)[] = []
    failAll((_response, serve) => held.push(serve))
    await viewer.open('#/topics/cellar/records?from=oldest')
    await viewer.sees(/no records at offset 0 in time.*tiered storage/)
    await viewer.open(`#/topics/cellar/records?from=time&start=${firstMs + 5000}`)
    await viewer.sees(/did not find the offset for this time.*tiered storage/)
    await viewer.shoot('tier-hangs', 'light')
    s3.faults = []
    await Promise.all(held.map(serve => serve()))
    await viewer.click('Try again')
    await viewer.sees('The first 100 records')
  })
})

walk('a hanging transaction hides later records until it is aborted', async stage => {
  const { cluster, client, viewer } = stage
  await cluster.createTopic({ name: 'ledger' })
  await fill(client, 'ledger', { count: 3 })
  await hang(client, 'ledger')
  await fill(client, 'ledger', { count: 5 })
  const committedOnly = '#/topics/ledger/records?aborted=hidden'
  await viewer.open(committedOnly)
  await viewer.sees('3 records')
  await viewer.sees('Partition 0 has an open transaction, so up to 6 later records are left out.')
  await viewer.shoot('hanging-records', 'light')
  await viewer.open(`${committedOnly}&mode=follow`)
  await viewer.sees('Following')
  await viewer.sees('up to 6 later records are left out.')
  await viewer.open('#/clients/transactions')
  await expectRows(viewer, 'Open transactions by partition').toMatchObject([
    {
      Partition: 'ledger-0',
      State: expect.stringContaining('Hanging'),
      'Producer ID': '4711',
      'Start offset': '3',
      'Blocked offsets': '6 offsets',
    },
  ])

  await viewer.open('#/topics/ledger/producers')
  await viewer.click('Abort…')
  await viewer.sees('producer 4711 that starts at offset 3 of ledger-0.')
  await viewer.sees('This unblocks consumers with read_committed.')
  await confirmByName(viewer, 'ledger')
  await expect.poll(async () => (await cluster.records('ledger')).length).toBe(8)
  await viewer.open(committedOnly)
  await viewer.sees('8 records')
  expect(await viewer.page.locator('main').innerText()).not.toMatch(/hangs|open transaction/)
})

walk('a share group is reset and deleted as previewed', resetShareGroup)
walk('the lag of a share group excludes records that were acknowledged out of order', watchShareLag)
walk('a streams group is reset and deleted as previewed', resetStreamsGroup)
walk('a KIP-848 group shows the partition that changes hands', watchReconciliation)

walk('a plan spreads replicas over racks, or warns that it does not', async stage => {
  const { cluster, client, viewer } = stage
  await cluster.createTopic({ name: 'spread', replicationFactor: 2 })
  const replicas = async () => (await client.topic('spread')).partitions[0].replicaNodes
  const racks = [{ Rack: 'east' }, { Rack: 'east' }, { Rack: 'west' }]
  await viewer.open('#/nodes')
  await expectRows(viewer, 'Nodes').toMatchObject(racks)

  await viewer.open('#/topics/spread/replicas')
  await viewer.click('More')
  await viewer.click('Assign replicas manually…')
  await fieldOf(viewer, 'New replicas of spread-0').fill('1,2')
  await viewer.sees('All replicas of spread-0 will be in one rack')
  await viewer.shoot('one-rack', 'light')
  await viewer.confirm()
  await expect.poll(replicas).toEqual([1, 2])

  await viewer.open('#/topics/spread/replicas')
  await viewer.click('Reassign partitions…')
  await viewer.sees('1 new replica')
  await expectRows(viewer, 'Reassignment plan').toMatchObject([{ Adding: '3' }])
  expect(await viewer.page.locator('dialog').innerText()).not.toContain('one rack')
  await viewer.confirm()
  await expect.poll(replicas).toSatisfy(ids => ids.length === 2 && ids.includes(3))
})

walk('an offline log directory has an unknown size, and a remedy', async ({ cluster, viewer }) => {
  const [first, second] = cluster.logDirs.paths(3)
  await viewer.open('#/nodes/3')
  await cluster.logDirs.fail(3, second)
  await expectRows(viewer, 'Log directories').toMatchObject([
    { Path: first, State: 'Online', Size: expect.stringMatching(/\d k?B$|MB$/) },
    { Path: second, State: 'Offline', Size: '–', Replicas: expect.stringMatching(/^[1-9]/) },
  ])
  await viewer.sees('Directory offline')
  await viewer.open('#/')
  await viewer.sees(`Repair or mount log directory ${second} of node 3, then restart the node.`)
  await cluster.logDirs.repair(3, second)
  await viewer.open('#/nodes/3')
  await expectRows(viewer, 'Log directories').toMatchObject([
    { State: 'Online' },
    { State: 'Online' },
  ])
})
