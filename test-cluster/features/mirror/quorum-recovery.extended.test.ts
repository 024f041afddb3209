import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { alterConfigs, topicResource } from '@trimaran/admin/configs'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'

const scratch = scratchDirectory()
const { cluster: source, client } = await sharedCluster(1)
const start = () => startCluster({ nodes: 1, inMemory: false, directory: join(scratch, 'nodes') })
const run = (cluster, line, input = '') => command(`${line} -b ${cluster.bootstrapServers}`, input)
const setLimit = (topic, value) =>
  alterConfigs(client, [topicResource(topic)], [['max.message.bytes', value]])
const read = async (cluster, topic) =>
  (await run(cluster, `consume ${topic} --from-beginning --exit-at-end`)).stdout

test('after quorum recover, a lost promotion is restored and other mirrors continue', async () => {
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
  const [quorum, backup] = [join(data, 'quorum'), join(scratch, 'backup')]
  for (const name of ['moved', 'copying']) {
    await source.createTopic({ name, partitions: 1 })
    await run(source, `produce ${name}`, 'old')
  }
  await mirror('run --until-caught-up')
  cpSync(quorum, backup, { recursive: true })
  await mirror('promote -t moved --yes')
  await run(target, 'produce moved', 'new')
  await target.stop()
  rmSync(quorum, { recursive: true })
  cpSync(backup, quorum, { recursive: true })
  const recovery = await command(`quorum recover ${data} --yes`)
  target = await start()

  for (const line of ['run --until-caught-up', 'status', 'promote --yes', 'promote --cancel'])
    await mirror(line, 'trimaran mirror recover')
  expect(recovery.stdout).toContain('trimaran mirror recover')
  expect((await run(target, 'produce moved', 'early')).stderr).toContain('trimaran mirror recover')
  await mirror('recover --state mirroring', 'moved-0 has records from offset 1')
  await mirror('recover --state promoted', '"copying" is not fenced')
  await run(source, 'produce copying', 'later')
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
