/** Builds each release from git, and checks the current code against its data. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, runOk } from '../../support/run.ts'
import { isCiTier } from '../../support/tier.ts'
import { hasRelease, extractRelease } from './release.ts'
import { checkStoredCluster, storedClustersOf, storedOptions } from './stored-clusters.ts'

const releases = [
  { commit: 'b024fc8', hasGroups: false, hasUsers: false },
  { commit: 'b01e947', hasGroups: true, hasUsers: false },
  { commit: '565b1ec', hasGroups: true, hasUsers: true },
  { commit: '62c014b', hasGroups: true, hasUsers: true },
  { commit: 'dce781a', hasGroups: true, hasUsers: true },
  { commit: '86d13bf', hasGroups: true, hasUsers: true },
  { commit: '0a70170', hasGroups: true, hasUsers: true },
]
const fixtures = process.env['TRIMARAN_RELEASED']
/** CI builds no release here if it has the stored clusters, which cover their data. */
const builtReleases = isCiTier && fixtures ? [] : releases
const shutdowns = ['a clean shutdown', 'SIGKILL']

const timeout = 300_000
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
const valuesOf = codec => Array.from({ length: 50 }, (_, index) => `${codec}-${index}`)
const orders = codecs.flatMap(valuesOf)
const settings = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}

/** Returns a function that runs the CLI in `main` against a cluster and resolves with stdout. */
const cliOf = (main, cluster) => async (line, input) => {
  const args = [main, ...line.split(' '), '--bootstrap-server', cluster.bootstrapServers]
  return (await runOk(process.execPath, args, { input: input ?? '' })).stdout
}

/** Stores committed, aborted and open transactions, each with a consumer offset. */
async function writeTransactions(cluster) {
  const producer = kafkaJs(cluster.brokers).producer({
    transactionalId: 'payer',
    transactionTimeout: timeout,
  })
  await producer.connect()
  for (const [index, outcome] of ['commit', 'abort', 'open'].entries()) {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'payments', messages: [{ value: outcome }] })
    await transaction.sendOffsets({
      consumerGroupId: 'billing',
      topics: [{ topic: 'orders', partitions: [{ partition: 0, offset: String(10 + index) }] }],
    })
    if (outcome !== 'open') await transaction[outcome]()
  }
  await producer.disconnect()
}

async function verifyTransactions(cluster, cli) {
  const read = isolation =>
    cli(`consume payments --from-beginning --exit-at-end --isolation ${isolation}`)
  expect(await read('read_uncommitted')).toBe('commit\nabort\nopen\n')
  expect(await read('read_committed')).toBe('commit\n')

  // A new producer with the same transactional ID must abort the open transaction.
  const producer = kafkaJs(cluster.brokers).producer({ transactionalId: 'payer' })
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'payments', messages: [{ value: 'upgraded' }] })
  await transaction.commit()
  await expect.poll(() => read('read_committed'), { timeout: 60_000 }).toBe('commit\nupgraded\n')
  const { offsets } = JSON.parse(await cli('groups describe billing --json'))
  expect(offsets).toMatchObject([{ topic: 'orders', partition: 0, offset: 10 }])
}

describe.for(builtReleases)('release $commit', release => {
  const { commit, hasGroups, hasUsers } = release
  const isAvailable = hasRelease(commit)
  let scratch
  let oldMain
  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), 'trimaran-release-'))
    if (isAvailable) oldMain = await extractRelease(commit, scratch)
  }, timeout)
  afterAll(() => rmSync(scratch, { recursive: true, force: true }), timeout)

  test.runIf(isAvailable).for(shutdowns)('its data is intact after %s', { timeout }, async how => {
    const cluster = new CliCluster({ port: await allocatePorts(), settings })
    onTestFinished(() => cluster.destroy())
    await cluster.launch(oldMain)
    const oldCli = cliOf(oldMain, cluster)
    const shape = '--partitions 1 --replication-factor 3'
    await oldCli(`topics create orders payments ${shape} --config segment.ms=86400001`)
    for (const codec of codecs)
      await oldCli(`produce orders --compression ${codec}`, `${valuesOf(codec).join('\n')}\n`)
    if (hasGroups) await writeTransactions(cluster)
    if (hasUsers) await oldCli('users set alice --password-file -', 'a password\n')
    const { clusterId } = await cluster.newestStatus()
    if (how === 'SIGKILL')
      for (const id of cluster.nodeIds)
        await cluster.commandWithVersion(oldMain, 'kill', String(id))
    else await cluster.commandWithVersion(oldMain, 'down')

    await cluster.launch()
    await cluster.whenHealed()
    const cli = cliOf(cliMain, cluster)
    expect(await cluster.newestStatus()).toMatchObject({ clusterId })
    expect(await cli('configs describe topic orders')).toContain('86400001')
    await cli('produce orders', 'upgraded\n')
    const consumed = await cli('consume orders --from-beginning --exit-at-end')
    expect(consumed.trimEnd().split('\n')).toEqual([...orders, 'upgraded'])
    if (hasGroups) await verifyTransactions(cluster, cli)
    expect((await cli('users list')).includes('alice')).toBe(hasUsers)
  })
})

// stored-clusters.serial.test.ts has the later releases.
test.for(storedClustersOf(['b024fc8', 'b01e947', '565b1ec']))(
  'the stored cluster %s opens intact',
  storedOptions,
  async name => {
    expect(await checkStoredCluster(name)).toContain(`${name} opened whole`)
  },
)
