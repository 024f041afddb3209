import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until } from '../../support/run.ts'
import { cannotMount, mountSmallDisk, type SmallDisk } from '../../support/small-disk.ts'
import { Scene } from './support/scene.ts'

const place = mkdtempSync(join(tmpdir(), 'trimaran-small-'))
let disk: SmallDisk | null = null
let scene: Scene | null = null

beforeAll(async () => {
  disk = await mountSmallDisk(place, '48m')
  if (disk === null) return
  const { directory } = disk
  scene = await Scene.open({
    port: await allocatePorts(),
    settingsOf: nodeId => (nodeId === 3 ? { 'log.dirs': join(directory, 'data') } : {}),
  })
})
afterAll(async () => {
  await scene?.close()
  disk?.unmount()
  rmSync(place, { recursive: true, force: true })
})

test('a node with a completely full disk runs and restarts, the others continue, and it rejoins once it has space (F15)', async context => {
  if (disk === null || scene === null) return context.skip(cannotMount)
  const full = scene.cluster.node(3)
  await scene.bystander.madeProgress(100)
  await until('the node has its ballast', () => {
    const path = join(full.dataDirectory, 'quorum/.ballast')
    return (statSync(path, { throwIfNoEntry: false })?.size ?? 0) >= 768 * 1024
  })

  disk.fill()
  // The quorum's log has to grow by more than its last block holds.
  await scene.createTopic('while-full', { partitions: 200, replicationFactor: 1 })
  await until('the node has left the ISRs', async () => {
    const { partitions = [] } = (await scene.cluster.node(1).status()) ?? {}
    const shared = partitions.filter(
      ({ topic }) => topic !== 'while-full' && !topic.startsWith('__'),
    )
    return shared.every(({ isr }) => !isr.includes(3))
  })
  expect((await full.status())?.warnings.join()).toMatch(/The disk of node 3 is full/)
  await scene.bystander.madeProgress(100)

  await full.kill()
  disk.fill()
  full.start()
  await until('the node serves', async () => (await full.status())?.broker?.state === 'RUNNING')

  disk.removeFiller()
  await scene.expectHealthy()
  expect(full.log()).not.toContain('"fatal"')
})
