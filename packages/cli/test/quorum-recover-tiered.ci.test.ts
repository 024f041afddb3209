import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { isTieredTopic } from '@trimaran/metadata'
import { readSurvivingMetadata } from '@trimaran/quorum-recovery/recover-quorum'
import { readStore } from '@trimaran/storage/quorum-store/recovery-files'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const scratch = scratchDirectory()
const soon = { timeout: 30_000 }

test.each([
  { lost: 'the uploads', backupAfter: 'topic' },
  { lost: 'the topic', backupAfter: 'tier' },
  { lost: 'the tier', backupAfter: 'nothing' },
])(
  'quorum recover keeps tiered records if the metadata has lost $lost',
  async ({ backupAfter }) => {
    const [directory, bucket, backup] = ['nodes', 'bucket', 'backup'].map(name =>
      join(scratch, backupAfter, name),
    )
    const start = () =>
      startCluster({
        nodes: 1,
        inMemory: false,
        directory,
        tieredStorage: { directory: bucket },
        config: {
          'log.roll.ms': 1,
          'log.retention.check.interval.ms': 50,
          'remote.log.manager.task.interval.ms': 50,
          'remote.log.delete.delay.ms': 0,
        },
      })
    let cluster = await start()
    onTestFinished(() => cluster.stop())
    const [data] = cluster.logDirs.paths(1)
    const quorum = join(data, 'quorum')
    const run = (line, input = '') => command(`${line} -b ${cluster.bootstrapServers}`, input)
    const stopAndReadImage = async () => {
      await cluster.stop()
      return readSurvivingMetadata((await readStore(quorum)).durable).image
    }
    const create = async name => {
      const configs = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }
      await cluster.createTopic({ name, partitions: 1, configs })
    }

    await create(backupAfter === 'topic' ? 'orders' : 'other')
    const { tier } = await stopAndReadImage()
    cpSync(quorum, backup, { recursive: true })
    cluster = await start()
    await expect.poll(() => cluster.node(1).hasBeenAdmitted, soon).toBe(true)
    if (backupAfter !== 'topic') await create('orders')
    for (const value of 'abc') await run('produce orders', value)
    await expect
      .poll(() => readdirSync(join(data, 'orders-0')), soon)
      .not.toContain(`${'0'.repeat(20)}.log`)
    await cluster.stop()
    const inheritedObjects = () => readdirSync(join(bucket, tier.id), { recursive: true }).sort()
    const objects = inheritedObjects()

    rmSync(quorum, { recursive: true })
    if (backupAfter !== 'nothing') cpSync(backup, quorum, { recursive: true })
    const { stdout, code } = await command(`quorum recover ${data} --yes`)
    expect([code, stdout.includes(tier.id)]).toEqual([0, backupAfter !== 'nothing'])
    cluster = await start()
    await run('produce orders', 'd')
    const consume = async () => (await run('consume orders --from-beginning --exit-at-end')).stdout
    await expect.poll(consume, soon).toBe('a\nb\nc\nd\n')

    const image = await stopAndReadImage()
    expect(image.tier).toMatchObject({
      state: 'active',
      inherited: [{ id: tier.id, isTakenOver: false }],
    })
    expect(isTieredTopic(image, 'orders')).toBe(true)
    expect(inheritedObjects()).toEqual(objects)
  },
  90_000,
)
