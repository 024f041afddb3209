import { startCluster } from '@trimaran/testkit'
import { expect, test } from 'vitest'
import { command, commandFor } from '@trimaran/test-support/cli/in-process-cli'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'
import { sharedCluster } from '@trimaran/test-support/cli/fixtures'

const { cluster } = await sharedCluster(3)

const trimaran = commandFor(cluster.bootstrapServers)

test('a change of settings prints the old values and a command that restores them', async () => {
  await trimaran('topics create tuned --config retention.ms=1000')
  const change = 'configs alter topic tuned --set retention.ms=2000 --set segment.ms=5000'
  const { stderr } = await trimaran(change)
  expect(stderr).toContain('  retention.ms: 1000 → 2000\n  segment.ms: 604800000 → 5000\n')
  const back = /^To revert: trimaran (.*)$/m.exec(stderr)?.[1] ?? ''
  expect(back).toBe('configs alter topic tuned --set retention.ms=1000 --delete segment.ms')
  expect((await trimaran(back)).code).toBe(0)
  const now = JSON.parse((await trimaran('configs describe topic tuned --json')).stdout)
  const own = now.filter(({ source }: { source: string }) => source === 'topic')
  expect(own).toEqual([{ name: 'retention.ms', value: '1000', source: 'topic' }])
  const same = await trimaran('configs alter topic tuned --set retention.ms=1000')
  expect(same).toMatchObject({ stdout: 'Altered topic tuned.\n', stderr: '' })
})

test('replacing the default min.insync.replicas warns that no command restores it', async () => {
  await using own = await startCluster({ nodes: 3 })
  const change = 'configs alter broker default --set min.insync.replicas=3'
  const { stderr } = await commandFor(own.bootstrapServers)(change)
  expect(stderr).toContain('That default cannot be restored')
})

const revertCommand = ({ stderr }: { stderr: string }): string =>
  /^To revert: trimaran (.*)$/m.exec(stderr)?.[1] ?? ''

test('a printed command selects the same cluster, and contains no secret', async () => {
  const connection = `--bootstrap-server ${cluster.bootstrapServers} -X client.id=ops`
  const change = await command(
    `configs alter group --set consumer.session.timeout.ms=50000 ${connection} -- -odd`,
  )
  const back = revertCommand(change)
  expect(back).toBe(
    `configs alter group --delete consumer.session.timeout.ms ${connection} -- -odd`,
  )
  expect((await command(back)).stderr).toContain('50000 → 45000')
  const { stderr } = await command(
    `configs alter logger 1 --set kafka.log=fatal ${connection} -X ssl.key.password=hunter2`,
  )
  expect(stderr).toContain(`--delete kafka.log ${connection}\n  Add the other -X options again.`)
  expect(stderr.split('To revert')[1]).not.toContain('hunter2')
})

test('a log level changes on one node, and the printed command restores it', async () => {
  const levels = async (nodeId: number) =>
    JSON.parse((await trimaran(`configs describe logger ${nodeId} --json`)).stdout)
  const before = await levels(2)
  const back = revertCommand(await trimaran('configs alter logger 2 --set trimaran.links=fatal'))
  expect(await levels(2)).toContainEqual({
    name: 'trimaran.links',
    value: 'FATAL',
    source: 'memory',
  })
  expect(await levels(3)).toEqual(before)
  await trimaran(back)
  expect(await levels(2)).toEqual(before)
  const { stderr } = await trimaran('configs alter broker 2 --set log.level=debug')
  expect(stderr).toContain('set its broker logger "root"')
})

test('creating a topic that cannot tolerate one node failure prints a note', async () => {
  const fragile = await trimaran(
    'topics create fragile --replication-factor 2 --config min.insync.replicas=2',
  )
  expect(fragile).toMatchObject({ code: 0, stdout: 'Created topic fragile.\n' })
  expect(fragile.stderr).toContain('fragile has replication factor 2 and min.insync.replicas=2')
  expect((await trimaran('topics create sound --replication-factor 3')).stderr).toBe('')
})

test('a filter with no matches prints a message', async () => {
  const { stdout } = await trimaran('topics describe --under-replicated-partitions')
  expect(stdout).toBe('No matching partitions.\n')
})

test('topics list --size shows the size of each topic and the free disk space', async () => {
  await trimaran('topics create large --replication-factor 3')
  await trimaran('produce large', `${'x'.repeat(200_000)}\n`)
  const { topics, disks } = JSON.parse((await trimaran('topics list --size --json')).stdout)
  expect(topics[0]).toMatchObject({ topic: 'large', partitions: 1 })
  expect(topics[0].largestPartitionBytes).toBeGreaterThan(200_000)
  expect(topics[0].sizeBytes).toBeGreaterThan(600_000)
  expect(disks.map(({ node }: { node: number }) => node)).toEqual([1, 2, 3])
  expect((await trimaran('topics list --size')).stdout).toMatch(/large +1 +60\d kB +200 kB/)
})

test('a request that gets NOT_CONTROLLER is sent to the controller', async () => {
  const failure = cluster.failNext({ api: 'createTopics', error: 'NOT_CONTROLLER' })
  expect(await trimaran('topics create elsewhere')).toMatchObject({ code: 0, stderr: '' })
  await failure.happened
})

test('the user is warned when a request waits for a quorum', async () => {
  await using alone = await startCluster({ nodes: 3 })
  const [first = ''] = alone.bootstrapServers.split(',')
  await alone.pause(2)
  await alone.pause(3)
  const waiting = startTrimaran(['topics', 'create', 'never'], {
    environment: { TRIMARAN_BOOTSTRAP_SERVER: first },
  })
  const said = await new Promise(resolve => waiting.child.stderr?.once('data', resolve))
  expect(String(said)).toContain('No response to CreateTopics yet.')
  waiting.child.kill('SIGKILL')
  await waiting.ended
})

test('lag is an upper bound without commits, and offsets are reset by time, by number and for all topics', async () => {
  await trimaran('topics create first')
  await trimaran('topics create second')
  await trimaran('produce first', 'a\nb\nc\nd\n')
  await trimaran('produce second', 'e\nf\n')
  await trimaran('consume first --group work --from-beginning -n 3 --timeout-ms 15000')
  await trimaran('consume second --group work --from-beginning -n 1 --timeout-ms 15000')
  expect((await trimaran('groups list --lag')).stdout).toMatch(/work .* 2$/m)
  expect(JSON.parse((await trimaran('groups list --lag --json')).stdout)).toContainEqual(
    expect.objectContaining({ group: 'work', lag: 2, lagMax: 2 }),
  )
  const reset = async (how: string): Promise<unknown> =>
    JSON.parse((await trimaran(`groups reset work ${how} --json`)).stdout).offsets
  const at = (topic: string, current: number, offset: number): unknown => ({
    topic,
    partition: 0,
    current,
    offset,
  })
  expect(await reset('--all-topics --by -1')).toEqual([at('first', 3, 2), at('second', 1, 0)])
  expect(await reset('--topic first --by 100')).toEqual([at('first', 3, 4)])
  expect((await trimaran('groups reset work --topic first --to 9')).stderr).toContain(
    'first-0 ends at 4, so that offset is used instead of 9.',
  )
  expect(await reset('--topic first --to 2000-01-01')).toEqual([at('first', 3, 0)])
  expect(await reset('--topic first --to 2999-01-01T00:00')).toEqual([at('first', 3, 4)])
  expect(await trimaran('groups reset work')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--all-topics'),
  })
  expect((await trimaran('groups reset work --topic first --to noon')).code).toBe(2)

  const member = cluster.bootstrapServers
  const reading = startTrimaran(['consume', 'first', '--group', 'idle', '-b', member])
  await expect
    .poll(async () => (await trimaran('groups describe idle')).stdout, { timeout: 15_000 })
    .toMatch(/^idle: Stable, 1 member, ≤4 records behind\n.*\nfirst +0 +- +4 +≤4 +\S+ \S+\n≤: /)
  expect((await trimaran('groups reset idle --topic first')).stderr).toContain('has 1 member')
  reading.child.kill()
  await reading.ended
})
