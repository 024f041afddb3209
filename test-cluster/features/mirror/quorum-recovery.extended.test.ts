import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { alterConfigs, topicResource } from '@trimaran/admin/configs'
import { KafkaConnection } from '@trimaran/client'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test, vi } from 'vitest'

const scratch = scratchDirectory()
const { cluster: source, client } = await sharedCluster(1)
const run = (cluster, line, input = '') => command(`${line} -b ${cluster.bootstrapServers}`, input)
const setLimit = (topic, value) =>
  alterConfigs(client, [topicResource(topic)], [['max.message.bytes', value]])
const read = async (cluster, topic) =>
  (await run(cluster, `consume ${topic} --from-beginning --exit-at-end`)).stdout

/** Mirrors new topics with one record each to a new target. */
async function mirrored(names) {
  const directory = join(scratch, names[0])
  const start = () => startCluster({ nodes: 1, inMemory: false, directory })
  let target = await start()
  onTestFinished(() => target.stop())
  const mirror = async (line, error = null) => {
    const result = await run(target, `mirror ${line} --source ${source.bootstrapServers}`)
    expect([result.code, result.stdout + result.stderr]).toEqual([
      error === null ? 0 : 1,
      expect.stringContaining(error ?? ''),
    ])
  }
  const [data] = target.logDirs.paths(1)
  const [quorum, backup] = [join(data, 'quorum'), `${directory}-backup`]
  for (const name of names) {
    await source.createTopic({ name, partitions: 1 })
    await run(source, `produce ${name}`, 'old')
  }
  await mirror(`run --until-caught-up -t ${names.join(' -t ')}`)
  return {
    mirror,
    target: {
      get bootstrapServers() {
        return target.bootstrapServers
      },
    },
    /** Recovers the quorum from a metadata log that lacks the changes of `action`. */
    async loseMetadataOf(action) {
      cpSync(quorum, backup, { recursive: true })
      await action()
      await target.stop()
      rmSync(quorum, { recursive: true })
      cpSync(backup, quorum, { recursive: true })
      const recovery = await command(`quorum recover ${data} --yes`)
      target = await start()
      return recovery
    },
  }
}

test('after quorum recover, a lost promotion is restored and other mirrors continue', async () => {
  const { target, mirror, loseMetadataOf } = await mirrored(['moved', 'copying'])
  const recovery = await loseMetadataOf(async () => {
    await mirror('promote -t moved --yes')
    await run(target, 'produce moved', 'new')
  })

  for (const line of ['run --until-caught-up', 'status', 'promote --yes', 'promote --cancel'])
    await mirror(line, 'trimaran mirror recover --state')
  await mirror('status', 'copying, moved: A quorum recovery')
  await mirror('status', 'moved: its last known state was mirroring')
  expect(recovery.stdout).toContain('trimaran mirror recover')
  expect((await run(target, 'produce moved', 'early')).stderr).toContain('trimaran mirror recover')
  await mirror('recover --state returned', 'copying, moved may never have been promoted')
  await mirror('recover --state mirroring', 'moved-0 has records from offset 1')
  await mirror('recover --state promoted', '"copying" is not fenced')
  await run(source, 'produce copying', 'later')
  await mirror('recover --state promoted', 'copying-0 has records on the source')
  await setLimit('copying', '78')
  await mirror('recover --state promoted', 'copying-0 has records on the source')
  await setLimit('copying', null)
  await mirror('recover --state promoted -t moved')
  await mirror('recover --state mirroring')

  await mirror('run --until-caught-up')
  expect(await read(target, 'copying')).toBe('old\nlater\n')
  await run(target, 'produce moved', 'newest')
  await mirror('status')
  await mirror('back -t moved --yes', 'Restore its max.message.bytes')
  await setLimit('moved', null)
  await mirror('back -t moved --yes')
  expect(await read(source, 'moved')).toBe('old\nnew\nnewest\n')
}, 60_000)

test('a lost return leaves only the source writable', async () => {
  const { target, mirror, loseMetadataOf } = await mirrored(['left', 'stayed', 'leaving'])
  await mirror('promote -t left -t stayed -t leaving --yes')
  for (const name of ['left', 'stayed', 'leaving']) await run(target, `produce ${name}`, 'new')
  await loseMetadataOf(async () => {
    await mirror('back -t left --yes')
    await setLimit('leaving', null)
  })

  expect((await run(target, 'produce left', 'split')).stderr).toContain('trimaran mirror recover')
  for (const line of ['status', 'back --yes', 'back --cancel --source-fenced'])
    await mirror(line, 'trimaran mirror recover')
  await mirror('recover --state promoted', '"left" is not fenced')
  await mirror('recover --state mirroring', 'is suspended')
  await mirror('recover --state returned', '"stayed" is fenced')
  await mirror('recover --state returned -t leaving', 'leaving-0 has records on the target')
  await mirror('recover --state returned -t left')
  await mirror('recover --state frozen -t leaving')
  await mirror('recover --state promoted')

  expect((await run(target, 'produce left', 'split')).stderr).toContain('Use its source cluster')
  await mirror('back --cancel --yes')
  expect((await run(source, 'produce leaving', 'split')).code).toBe(4)
  await run(target, 'produce stayed', 'newest')
  await mirror('back -t stayed --yes')
  expect(await read(source, 'stayed')).toBe('old\nnew\nnewest\n')
}, 60_000)

test('a migration can be finished without its source, before or after a recovery', async () => {
  const { target, mirror, loseMetadataOf } = await mirrored(['early', 'late', 'unpromoted'])
  const produce = async topic => (await run(target, `produce ${topic}`, 'new')).code
  await mirror('promote -t early -t late --yes')
  expect((await run(target, 'mirror finish -t unpromoted --yes')).stderr).toContain('is mirroring')
  expect((await run(target, 'mirror finish')).stderr).toMatch(/delete max.message.bytes.*--yes/s)
  await run(target, 'mirror finish -t early --yes')
  const recovery = await loseMetadataOf(() => {})

  expect(recovery.stdout).toContain('trimaran mirror finish')
  expect([await produce('early'), await produce('late')]).toEqual([0, 4])
  expect((await run(target, 'why')).stdout).toContain('has a warning')
  expect((await run(target, 'mirror finish --yes')).code).toBe(0)
  expect([await produce('late'), await produce('unpromoted')]).toEqual([0, 4])
  await mirror('recover --state mirroring')
  await expect.poll(async () => (await run(target, 'why')).stdout).not.toContain('has a warning')
}, 60_000)

test('a checkpoint whose records were never appended does not confirm a promotion', async () => {
  const { mirror, loseMetadataOf } = await mirrored(['behind'])
  await run(source, 'produce behind', 'uncopied')
  await loseMetadataOf(async () => {
    const request = Reflect.get(KafkaConnection.prototype, 'request')
    using spy = vi.spyOn(KafkaConnection.prototype, 'request')
    spy.mockImplementation(function (api, body, ...rest) {
      if (api.name === 'AppendAt' && body.partitions[0].records) throw new Error('crashed')
      return request.call(this, api, body, ...rest)
    })
    await expect(mirror('run --until-caught-up')).rejects.toThrow(/./)
  })
  await setLimit('behind', '78')
  await mirror('recover --state promoted', 'behind-0 has records on the source')
}, 60_000)

test('a topic whose mirror state was lost can be neither resumed nor promoted', async () => {
  const { target, mirror, loseMetadataOf } = await mirrored(['known'])
  await source.createTopic({ name: 'forgotten', partitions: 1 })
  await run(source, 'produce forgotten', 'old')
  await loseMetadataOf(() => mirror('run --until-caught-up -t forgotten'))
  await run(source, 'produce forgotten', 'uncopied')
  await mirror('recover --state mirroring')

  expect(await read(target, 'forgotten')).toBe('old\n')
  await mirror('run --until-caught-up -t forgotten', 'has had records on the target')
  await mirror('status -t forgotten', 'no mirror of forgotten')
  await mirror('promote -t forgotten --yes', 'matches no mirror')
}, 60_000)
