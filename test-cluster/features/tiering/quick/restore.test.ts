import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const waitOptions = { timeout: 40_000, interval: 100 }
const config = {
  'remote.log.recovery.point.ms': '200',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
}

async function start(directory: string, nodes: number) {
  const cluster = await startCluster({ nodes, config, tieredStorage: { directory } })
  onTestFinished(() => cluster.stop())
  const attempt = (line: string, input = '') =>
    command(`${line} -b ${cluster.bootstrapServers}`, input)
  async function run(line: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await attempt(line, input)
    expect(code, `${line}: ${stderr}`).toBe(0)
    return stdout
  }
  const brokers = () => cluster.nodeIds.map(id => cluster.node(id).broker)
  async function loseWhenUploaded(jobsEndOffset: number): Promise<void> {
    const reach = async () =>
      JSON.parse(await run('restore --dry-run --json')).topics.find(({ name }) => name === 'jobs')
        .partitions[0].endOffset
    await expect.poll(reach, waitOptions).toBe(jobsEndOffset)
    await expect
      .poll(
        () =>
          Math.max(...brokers().map(each => each.replicas.tiering.backups.recoveryPointAgeMs())),
        waitOptions,
      )
      .toBe(0)
    await cluster.stop()
  }
  return { cluster, attempt, run, brokers, loseWhenUploaded }
}

const work = 'consume jobs --group workers --group-protocol share -n 1'
const audit = 'consume jobs --group audit --group-protocol consumer --from-beginning -n 1'

test(
  'a restore survives a crash, and its result can be restored to fewer nodes',
  { timeout: 180_000 },
  async () => {
    const bucket = mkdtempSync(join(tmpdir(), 'trimaran-bucket-'))
    onTestFinished(() => rmSync(bucket, { recursive: true }))
    const first = await start(bucket, 3)
    await first.run('topics create jobs --partitions 1 --config remote.storage.enable=true')
    await first.run('topics create state --partitions 1 --config cleanup.policy=compact')
    await first.cluster.configureGroup('workers', { 'share.auto.offset.reset': 'earliest' })
    await first.run('produce jobs', 'one')
    await first.run('produce state --key a', 'first')
    for (const line of [work, audit]) expect(await first.run(line)).toBe('one\n')
    await first.run('produce jobs', 'two')
    expect((await first.attempt('restore')).stderr).toMatch(
      /needs a new cluster, but topic \w+ has records/,
    )
    const stateId = first.brokers()[0].image.topicsByName.get('state').id
    await first.loseWhenUploaded(2)

    // A corrupt chunk holds the restore up, so that the crash happens in the middle of it.
    const chunk = globSync(`${bucket}/*/backups/topics/${stateId}/0/*.chunk`).toSorted().at(-1)
    const intact = readFileSync(chunk)
    const second = await start(bucket, 3)
    await second.run('topics create state --partitions 2')
    // This starts a group coordinator on an empty offsets topic, which the restore must replace.
    await second.attempt('groups describe audit')
    // The plan would reject a chunk that is already corrupt.
    for (const { restores } of second.brokers().map(each => each.replicas.tiering)) {
      const begin = restores.begin.bind(restores)
      restores.begin = (...args) => {
        writeFileSync(chunk, intact.toReversed())
        return begin(...args)
      }
    }
    const restoring = second.attempt('restore')
    const problem = () => second.brokers()[0].replicas.tiering?.restores.progress().problem
    await expect.poll(problem, waitOptions).toMatch(/fails its checksum/)
    const roles = second
      .brokers()
      .flatMap(broker => [...broker.partitions()].map(({ role }) => role))
    expect(roles).not.toContain('leader')
    const controllerId = second.cluster.controller()
    await second.cluster.kill(controllerId)
    await second.cluster.restart(controllerId)
    writeFileSync(chunk, intact)
    expect(await restoring).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/empty topics: .*__consumer_offsets/),
    })
    for (const line of [work, audit]) expect(await second.run(line)).toBe('two\n')
    await second.run('produce state --key b', 'second')
    await second.run('produce jobs', 'three')
    await second.run('tier take-over --yes')
    await second.loseWhenUploaded(3)

    const third = await start(bucket, 1)
    expect((await third.attempt('restore')).stderr).toContain('add --max-replication-factor 1')
    const dryRun =
      'restore --dry-run --max-replication-factor 1 --allow-incomplete --latest-offsets'
    expect(await third.run(`${dryRun} --exclude-partition jobs:0`)).toMatch(/^jobs +0 +excluded/m)
    expect((await third.attempt(`${dryRun} --keep-user typo`)).stderr).toContain('Cannot keep typo')
    expect(await third.run('restore --max-replication-factor 1')).toMatch(
      /^jobs +0 +tiered +0 +3 /m,
    )
    expect(await third.run('consume jobs --from-beginning -e')).toBe('one\ntwo\nthree\n')
    expect(await third.run('consume state --from-beginning -e')).toBe('first\nsecond\n')
    expect((await third.attempt('restore')).stderr).toContain('has already been restored')
    expect(await third.run(work)).toBe('three\n')
  },
)
