import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, afterAll, test } from 'vitest'
import { start, until } from '@trimaran/test-support/testkit/clusters'
import { trimaran } from '@trimaran/test-support/cli/local-cli'

const directory = mkdtempSync(join(tmpdir(), 'trimaran-election-'))
afterAll(() => rmSync(directory, { recursive: true, force: true }))

test('an empty partition waits for a dead node only while it may have lost records', async () => {
  const cluster = await start({
    inMemory: false,
    directory,
    config: { 'min.insync.replicas': '1' },
  })
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 2 })
  const state = () => cluster.explain().partitions[0]
  const [last, other] = state().replicas
  const stopOther = async () => {
    await until(() => state()?.isr.length === 2)
    await cluster.stop(other)
    await until(() => state()?.isr.length === 1)
  }
  const reboot = async (...lostFiles: string[]) => {
    await cluster.kill(last)
    for (const name of ['.trimaran_life', ...lostFiles])
      rmSync(join(directory, `node-${last}`, name), { force: true })
    await cluster.restart(last)
  }

  await stopOther()
  // Without an inventory the data is like that of an older release. A second reboot must not help.
  for (const lostFiles of [['.trimaran_logs'], []]) {
    await reboot(...lostFiles)
    await until(() => state()?.leaderless?.why.includes(`it is waiting for node ${other}`) === true)
    const describe = async () =>
      (await trimaran('topics', 'describe', 'orders', '-b', cluster.bootstrapServers)).stdout
    await expect
      .poll(describe, { timeout: 30_000 })
      .toMatch(new RegExp(`it is waiting for node ${other}, .*elect --type unclean`, 's'))
  }

  await cluster.restart(other)
  const inventory = join(directory, `node-${last}`, '.trimaran_logs')
  await until(() => readFileSync(inventory, 'utf8').includes('tracks-first-writes'))
  await stopOther()
  const { leaderEpoch } = state()
  await reboot()
  await until(() => state()?.leader === last && state().leaderEpoch > leaderEpoch)
}, 120_000)
