import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkHistory } from '@trimaran/chaos/history'
import { HistoryFile, readHistory } from '@trimaran/chaos/history-file'
import { Load } from '@trimaran/chaos/load/load'
import { logCleanerSettings, topicsWithCompaction } from '@trimaran/chaos/load/topics'
import { transactionSettings } from '@trimaran/chaos/load/transaction-writer'
import { nodeDirectory } from '@trimaran/local-cluster/processes/state'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { ClusterClient } from 'trimaran/client'
import { expect, onTestFinished, test } from 'vitest'
import { startGroupWorkload } from '../../faults/chaos/group-workload.ts'
import { kept } from '../../faults/chaos/numbers.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, until } from '../../support/run.ts'
import { isCiTier } from '../../support/tier.ts'
import { MixedCluster, previousRelease as release, type Version } from './mixed-cluster.ts'
import { hasRelease, extractRelease } from './release.ts'

const settings = {
  ...logCleanerSettings,
  ...transactionSettings,
  // Every node still coordinates some, and a restart has far fewer replicas to recover.
  'offsets.topic.num.partitions': '6',
  'transaction.state.log.num.partitions': '6',
}
/** Nearly every record is a request of its own, so even a low rate overlaps each restart. */
const recordsPerSecond = isCiTier ? 40 : 200
/** The pause between two sends to a partition of the consumer group. */
const pauseMs = isCiTier ? 600 : 200
/** The number of records to acknowledge between upgrade steps. */
const recordsPerState = 1.5 * recordsPerSecond

/**
 * Starts plain and transactional producers and a consumer, on plain and compacted topics. `acks`
 * applies to the plain producers, whose records must survive with either value.
 */
async function startLoad(cluster: CliCluster, path: string, acks: -1 | 1) {
  // Three topics have the same small segments. One is enough, and each roll syncs several files.
  const topics = topicsWithCompaction('load', 3, {}).filter(({ name }) => !/rolled-[23]/.test(name))
  for (const { name, partitions, configs } of topics)
    await cluster.createTopic(name, partitions, configs)
  const file = new HistoryFile(path)
  const load = new Load({
    bootstrapServers: cluster.bootstrapServers,
    topics,
    file,
    producers: 1,
    consumers: 1,
    acks,
    recordsPerSecond,
    transactions: true,
    seed: 1,
  })
  onTestFinished(() => load.close())
  load.start()
  return {
    async goesOn(): Promise<void> {
      const goal = load.counters.acknowledgedCount + recordsPerState
      await until('more records are acknowledged', () => load.counters.acknowledgedCount >= goal)
    },
    async finish() {
      expect(await load.finish()).toEqual([])
      file.close()
      return checkHistory(await readHistory(path), { countLeaderAcks: true })
    },
  }
}

/** Returns a function that makes a version lead the quorum, and keeps the load running under it. */
const servingIn = (mixed: MixedCluster, load) => async (version: Version, topic: string) => {
  await mixed.letLead(version)
  // The leader writes metadata that the other version has to read.
  await mixed.cluster.createTopic(`by-${version}-${topic}`, 3, { 'retention.ms': '-1' })
  await load.goesOn()
  await mixed.expectOldFormat()
}

test.skipIf(!hasRelease(release))(
  `a cluster of ${release} is upgraded node by node under acks=1 load, and loses nothing`,
  { timeout: 600_000 },
  async () => {
    const scratch = mkdtempSync(join(tmpdir(), 'trimaran-upgrade-'))
    onTestFinished(() => rmSync(scratch, { recursive: true, force: true }))
    const oldMain = await extractRelease(release, scratch)
    const cluster = new CliCluster({ port: await allocatePorts(), settings })
    onTestFinished(() => cluster.destroy())
    await cluster.launch(oldMain)
    const mixed = new MixedCluster(cluster, oldMain)
    expect(cluster.nodeIds.map(node => mixed.versionOf(node))).toEqual(['old', 'old', 'old'])
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
    onTestFinished(() => client.close())
    const load = await startLoad(cluster, join(scratch, 'history.jsonl'), 1)
    const group = await startGroupWorkload(cluster, client, 'upgraded', { pauseMs })
    await load.goesOn()

    const serveUnder = servingIn(mixed, load)
    await mixed.restartAs('new', 1)
    await serveUnder('new', 'minority')
    await serveUnder('old', 'majority')
    // A node can be rolled back, also after it has led the quorum.
    await mixed.restartAs('old', 1)
    await load.goesOn()
    await mixed.restartAs('new', 1)
    // Upgrade the old leader last. Two new nodes might pass leadership back and forth forever.
    const last = await cluster.controllerId()
    await mixed.restartAs('new', last === 2 ? 3 : 2)
    await serveUnder('old', 'minority')
    await serveUnder('new', 'majority')
    await mixed.restartAs('new', last === 2 ? 2 : 3)
    await expect.poll(() => mixed.formatVersions(), { timeout: 30_000 }).toEqual([2, 2, 2])
    await mixed.restartAs('new', await cluster.controllerId())
    expect(await mixed.formatVersions()).toEqual([2, 2, 2])
    await load.goesOn()

    const [verdict, groupVerdict] = await Promise.all([load.finish(), group.finish()])
    expect(verdict).toMatchObject({ kept: true, lost: 0, evidence: [], doubts: [] })
    expect(verdict.transactions.committed).toBeGreaterThan(10)
    expect(groupVerdict).toBe(kept)
    mixed.expectNoneDied()
    for (const { partitions, warnings, strays } of await cluster.statuses()) {
      expect(partitions.filter(({ topic }) => topic.startsWith('by-'))).toHaveLength(4 * 3)
      expect(warnings).toEqual([])
      expect(strays.filter(({ isLoss }) => isLoss)).toEqual([])
    }
    measured(
      `upgrade: ${verdict.records.acknowledged} records, ${verdict.transactions.committed} commits`,
    )
    // Fails if a node does not shut down cleanly or has logged an error.
    await cluster.down()
  },
)

test.skipIf(!hasRelease(release))(
  `a cluster of ${release} is upgraded under load, and its links go from plaintext through accept to require`,
  { timeout: 600_000 },
  async () => {
    const scratch = mkdtempSync(join(tmpdir(), 'trimaran-upgrade-'))
    onTestFinished(() => rmSync(scratch, { recursive: true, force: true }))
    const oldMain = await extractRelease(release, scratch)
    const cluster = new CliCluster({ port: await allocatePorts(), settings })
    onTestFinished(() => cluster.destroy())
    await cluster.launch(oldMain)
    const mixed = new MixedCluster(cluster, oldMain)
    const load = await startLoad(cluster, join(scratch, 'history.jsonl'), -1)
    const fileOf = (node: number): string =>
      join(nodeDirectory(cluster.directory, node), 'server.properties')
    const restartWith = async (node: number, ...lines: string[]): Promise<void> => {
      appendFileSync(fileOf(node), `${lines.join('\n')}\n`)
      await mixed.restartAs('new', node)
      await load.goesOn()
    }
    const serveUnder = servingIn(mixed, load)
    const authority = createCertificateAuthority()
    writeFileSync(join(scratch, 'ca.pem'), authority.certificate)
    /** Upgrades a node, and returns the nodes to which a link is still in plaintext. */
    const upgrade = async (node: number): Promise<number[]> => {
      const { key, certificate } = issueCertificate(authority, { subject: `node-${node}` })
      writeFileSync(join(scratch, `${node}.pem`), key + certificate)
      await restartWith(
        node,
        'node.link.security=accept',
        'ssl.keystore.type=PEM',
        `ssl.keystore.location=${join(scratch, `${node}.pem`)}`,
        'ssl.truststore.type=PEM',
        `ssl.truststore.location=${join(scratch, 'ca.pem')}`,
      )
      const status = await cluster.command('status')
      expect(status).toContain('node.link.security=accept lets anyone act as a node')
      return cluster.nodeIds.filter(id => status.includes(`The link to node ${id} is in plaintext`))
    }
    expect(await upgrade(1)).toEqual([2, 3])
    await serveUnder('new', 'minority')
    await serveUnder('old', 'majority')
    const last = await cluster.controllerId()
    expect(await upgrade(last === 2 ? 3 : 2)).toEqual([last])
    await serveUnder('old', 'minority')
    await serveUnder('new', 'majority')
    expect(await upgrade(last)).toEqual([])
    await expect.poll(() => mixed.formatVersions(), { timeout: 30_000 }).toEqual([2, 2, 2])
    for (const node of cluster.nodeIds) await restartWith(node, 'node.link.security=require')
    for (const { partitions, warnings, strays } of await cluster.statuses()) {
      expect(partitions.filter(({ topic }) => topic.startsWith('by-'))).toHaveLength(4 * 3)
      expect(warnings).toEqual([])
      expect(strays.filter(({ isLoss }) => isLoss)).toEqual([])
    }
    const verdict = await load.finish()
    expect(verdict).toMatchObject({ kept: true, lost: 0, evidence: [], doubts: [] })
    expect(verdict.transactions.committed).toBeGreaterThan(10)
    mixed.expectNoneDied()

    // A node that has lost its settings stays out, and the others name it.
    await cluster.one('stop', 3)
    appendFileSync(fileOf(3), 'node.link.security=none\n')
    const restarted = cluster.one('restart', 3).catch(() => {})
    await until('cluster status names the rejection', async () =>
      /node 1 cannot reach node 3 at .*: .*links are not secured/.test(
        await cluster.command('status').catch(String),
      ),
    )
    await cluster.one('kill', 3)
    await restarted
  },
)
