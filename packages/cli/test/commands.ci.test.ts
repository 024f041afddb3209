import { spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { apis } from '@trimaran/protocol'
import { startCluster } from '@trimaran/testkit'
import { expect, test } from 'vitest'
import { ClusterClient } from '@trimaran/client'
import { commandFor } from '@trimaran/test-support/cli/in-process-cli'
import { startTrimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'
import { sharedCluster, closedPort } from '@trimaran/test-support/cli/fixtures'

const { cluster } = await sharedCluster(3)

const trimaran = commandFor(cluster.bootstrapServers)

/** Pipes, exit codes and the codecs of the built package need a real process. */
const spawned = (
  line: string,
  input = '',
  environment: NodeJS.ProcessEnv = { TRIMARAN_BOOTSTRAP_SERVER: cluster.bootstrapServers },
): Promise<Outcome> => startTrimaran(line.split(' '), { input, environment }).ended

test('a closed output pipe ends a command quietly', async () => {
  const environment = { TRIMARAN_BOOTSTRAP_SERVER: cluster.bootstrapServers }
  const { child, ended } = startTrimaran(['quorum', 'status'], { environment })
  child.stdout?.destroy()
  expect((await ended).stderr).toBe('')
})

test('without -b, all nodes of the local cluster are bootstrap servers', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-cli-'))
  const environment = { TRIMARAN_CLUSTER_DIR: directory }
  const ports = [
    await closedPort(),
    ...cluster.bootstrapServers.split(',').map(each => Number(each.split(':')[1])),
  ]
  const nodes = ports.map((port, at) => ({ id: at + 1, port }))
  const stateFile = join(directory, 'cluster.json')
  writeFileSync(stateFile, JSON.stringify({ nodes }))
  const defaults = async (): Promise<string> =>
    (await spawned('topics list --help', '', environment)).stdout
  expect(await defaults(), 'none of its nodes runs').toContain('localhost:9092')
  const second = join(directory, 'node-2')
  mkdirSync(second)
  const node = spawn(process.execPath, [
    '-e',
    'setInterval(() => {}, 1000)',
    '/node-process.js',
    join(second, 'server.properties'),
  ])
  try {
    writeFileSync(join(second, 'node.pid'), String(node.pid))
    const status = await spawned('quorum status', '', environment)
    expect(status).toMatchObject({ code: 0, stdout: expect.stringContaining('leader') })
    writeFileSync(stateFile, '{')
    expect(await defaults(), 'nobody knows').toContain('localhost:9092')
  } finally {
    node.kill('SIGKILL')
    rmSync(directory, { recursive: true })
  }
})

test('a client that has connected once retries through a brief outage', async () => {
  await using alone = await startCluster({ nodes: 1 })
  const client = new ClusterClient({ bootstrapServers: alone.bootstrapServers })
  await client.metadata([])
  await alone.kill(1)
  const later = client.metadata([])
  const rejected = new ClusterClient({ bootstrapServers: alone.bootstrapServers }).metadata([])
  await expect(rejected).rejects.toThrow(/No broker can be reached/)
  await alone.restart(1)
  expect((await later).brokers).toHaveLength(1)
  await client.close()
})

test('an unresponsive broker is tried once, and the other brokers are used afterwards', async () => {
  const sockets: Socket[] = []
  const hung = createServer(socket => sockets.push(socket))
  await new Promise<void>(settle => hung.listen(0, '127.0.0.1', settle))
  const { port } = hung.address() as AddressInfo
  const client = new ClusterClient({
    bootstrapServers: `127.0.0.1:${port},${cluster.bootstrapServers}`,
    queryTimeoutMs: 100,
  })
  expect((await client.metadata([])).brokers).toHaveLength(3)
  expect((await client.metadata([])).brokers).toHaveLength(3)
  expect(sockets).toHaveLength(1)
  await client.close()
  for (const socket of sockets) socket.destroy()
  hung.close()
})

test('a topic is created, described, listed, grown and deleted', async () => {
  const created = await trimaran('topics create orders --partitions 3 --replication-factor 3')
  expect(created).toMatchObject({ code: 0, stdout: 'Created topic orders.\n' })
  const again = await trimaran('topics create orders')
  expect(again.code).toBe(1)
  expect(again.stderr).toContain("Topic 'orders' already exists. (TOPIC_ALREADY_EXISTS)")
  expect((await trimaran('topics create orders --if-not-exists')).code).toBe(0)
  const partly = await trimaran('topics create orders fresh')
  expect(partly.code).toBe(4)

  const described = JSON.parse((await trimaran('topics describe orders --json')).stdout)
  expect(described).toHaveLength(3)
  expect(described[0]).toMatchObject({ topic: 'orders', partition: 0, offline: [] })
  expect(described[0].isr).toHaveLength(3)
  expect((await trimaran('topics alter orders --partitions 5')).code).toBe(0)
  expect((await trimaran('topics alter orders --partitions 2')).stderr).toContain(
    'INVALID_PARTITIONS',
  )
  expect(JSON.parse((await trimaran('topics list --json')).stdout)).toContain('orders')
  expect((await trimaran('topics delete orders fresh')).code).toBe(0)
  expect((await trimaran('topics describe orders')).stderr).toContain('There is no topic "orders"')
})

test('lines go in as records and come out as lines, with keys, offsets and formats', async () => {
  await trimaran('topics create lines --partitions 1')
  const lines = Array.from({ length: 500 }, (_, at) => `k${at % 7}:line ${at}`)
  const produced = await trimaran('produce lines --key-separator : --json', `${lines.join('\n')}\n`)
  expect(JSON.parse(produced.stdout)).toMatchObject({ acknowledged: 500, failed: 0 })
  const all = await trimaran('consume lines --from-beginning -e --format %k:%v\\n')
  expect(all.stdout).toBe(`${lines.join('\n')}\n`)
  const some = await trimaran('consume lines --partition 0 --offset 498 -n 1 --format json')
  expect(JSON.parse(some.stdout)).toMatchObject({ offset: 498, key: 'k1', value: 'line 498' })
  const outside = await trimaran('consume lines --partition 0 --offset 9999 -e')
  expect(outside.code).toBe(1)
  expect(outside.stderr).toContain('Offset 9999 of lines-0 is out of range')
})

test('an invalid line is reported, and the lines before it are produced', async () => {
  const { code, stderr } = await spawned('produce pairs --key-separator :', 'a:1\nb:2\nc\nd:3\n')
  expect(code).toBe(1)
  expect(stderr).toContain('The line "c" has no key separator ":"')
  const stored = await trimaran('consume pairs --from-beginning -e')
  expect(stored.stdout).toBe('1\n2\n')
})

test('with a key separator, blank lines are skipped', async () => {
  const { code } = await trimaran('produce spaced --key-separator :', 'a:1\n \nb:2\r\n\r\n\n')
  expect(code).toBe(0)
  expect((await trimaran('consume spaced --from-beginning -e')).stdout).toBe('1\n2\n')
})

test('acks=0 sends everything before exiting', { timeout: 60_000 }, async () => {
  const line = 'x'.repeat(1000)
  const lineCount = 20_000
  await trimaran('topics create unacknowledged --partitions 1')
  await spawned('produce unacknowledged --acks 0', `${line}\n`.repeat(lineCount))
  const consume = `consume unacknowledged --from-beginning -n ${lineCount}`
  const { stdout } = await spawned(`${consume} --timeout-ms 20000`)
  expect(stdout.length).toBe(lineCount * (line.length + 1))
})

test.each(['gzip', 'snappy', 'lz4', 'zstd'])(
  'records that are produced with %s are consumed unchanged',
  async codec => {
    const topic = `packed-${codec}`
    await spawned(`produce ${topic} --compression ${codec}`, 'one\ntwo\nthree\n')
    expect((await spawned(`consume ${topic} --from-beginning -e`)).stdout).toBe('one\ntwo\nthree\n')
  },
)

test('a group resumes from its offsets, shows its lag, is reset and deleted', async () => {
  await trimaran('topics create work --partitions 2')
  await trimaran('produce work --partition 0', 'a\nb\nc\n')
  const first = await spawned('consume work --group g --from-beginning -n 2 --timeout-ms 15000')
  expect(first.stdout).toBe('a\nb\n')
  const described = JSON.parse((await trimaran('groups describe g --json')).stdout)
  expect(described.offsets).toContainEqual(
    expect.objectContaining({ topic: 'work', partition: 0, offset: 2, end: 3, lag: 1 }),
  )
  const second = await trimaran('consume work --group g -n 1 --timeout-ms 15000')
  expect(second.stdout).toBe('c\n')
  expect((await trimaran('groups list')).stdout).toContain('g')
  const shown = await trimaran('groups reset g --topic work --to earliest')
  expect(shown.stdout).toContain('Nothing was changed')
  expect((await trimaran('groups reset g --topic work --to earliest --execute')).code).toBe(0)
  const third = await trimaran('consume work --group g -n 3 --timeout-ms 15000')
  expect(third.stdout).toBe('a\nb\nc\n')
  expect((await trimaran('groups delete g')).code).toBe(0)
  expect((await trimaran('groups describe g')).stderr).toContain('There is no group "g"')
})

test('a group that does not consume is described without partitions', async () => {
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const coordinator = await client.coordinator('connectors')
  const metadata = Buffer.from('no subscription')
  const request = {
    groupId: 'connectors',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    memberId: '',
    protocolType: 'connect',
    protocols: [{ name: 'sessioned', metadata }],
  }
  const { memberId } = await coordinator.request(apis.joinGroup, request)
  const joined = await coordinator.request(apis.joinGroup, { ...request, memberId })
  const member = { groupId: 'connectors', generationId: joined.generationId, memberId }
  await coordinator.request(apis.syncGroup, {
    ...member,
    protocolType: 'connect',
    protocolName: 'sessioned',
    assignments: [{ memberId, assignment: Buffer.from('no partitions') }],
  })
  const described = await trimaran('groups describe connectors')
  expect(described).toMatchObject({ code: 0, stderr: '' })
  expect(described.stdout).toContain('connectors: Stable, 1 member')
  await client.close()
})

test('quorum add fails immediately for a node that is down', async () => {
  await using own = await startCluster({ nodes: 3 })
  const quorum = (...args: readonly string[]): Promise<Outcome> =>
    commandFor(own.bootstrapServers)(['quorum', ...args])
  const { leaderId } = JSON.parse((await quorum('status', '--json')).stdout)
  const id = [1, 2, 3].find(each => each !== leaderId) ?? 0
  await quorum('remove', '--id', `${id}`)
  await own.kill(id)
  await own.clock.advance(8_000)
  const { code, stderr } = await quorum('add', '--id', `${id}`)
  expect([code, stderr]).toEqual([1, expect.stringContaining(`Node ${id} is down`)])
})

test('configs are shown and changed, and invalid ones are rejected with the reason', async () => {
  await trimaran('topics create tuned --config retention.ms=5000')
  const altered = await trimaran('configs alter topic tuned --set retention.ms=6000')
  expect(altered).toMatchObject({ code: 0, stdout: 'Altered topic tuned.\n' })
  const shown = JSON.parse((await trimaran('configs describe topic tuned --json')).stdout)
  expect(shown).toContainEqual({ name: 'retention.ms', value: '6000', source: 'topic' })
  const bad = await trimaran('configs alter topic tuned --set retention.ms=soon')
  expect(bad.code).toBe(1)
  expect(bad.stderr).toContain('retention.ms')
  const all = await trimaran('configs describe broker 1 --all --json')
  expect(JSON.parse(all.stdout).length).toBeGreaterThan(100)
})

test('quorum status names the leader, and elect reports that no election was needed', async () => {
  const quorum = JSON.parse((await trimaran('quorum status --json')).stdout)
  expect(quorum.leaderId).toBe(cluster.controller())
  expect(quorum.replicas).toHaveLength(3)
  expect((await trimaran('elect')).code).toBe(0)
})

test('quorum voters are removed and added, and a rejected change reports the reason', async () => {
  const { leaderId, clusterId, replicas } = JSON.parse(
    (await trimaran('quorum status --json')).stdout,
  )
  expect(clusterId).toBe(cluster.clusterId)
  const id: number = [1, 2, 3].find(each => each !== leaderId) ?? 0
  const { directoryId } = replicas.find((each: { readonly id: number }) => each.id === id)
  const left = [1, 2, 3].filter(each => each !== id)
  const wrong = '--directory-id AAAAAAAAAAAAAAAAAAAAAQ'
  const rejected = await trimaran(`quorum remove --id ${id} ${wrong}`)
  expect(rejected).toMatchObject({ code: 1, stderr: expect.stringContaining('VOTER_NOT_FOUND') })
  const removed = await trimaran(`quorum remove --id ${id} --json`)
  expect(JSON.parse(removed.stdout)).toEqual({ id, directoryId, voters: left })
  const again = await trimaran(`quorum remove --id ${id}`)
  expect(again.stderr).toContain(`Node ${id} is not a voter; the voters are ${left.join(', ')}.`)
  const brief = '--timeout 300'
  const strange = await trimaran(`quorum add --id ${id} ${wrong} ${brief}`)
  expect(strange.stderr).toContain(`Node ${id} has directory id ${directoryId}, not `)
  const absent = await trimaran(`quorum add --id 9 ${brief}`)
  expect(absent.stderr).toContain('Node 9 is not fetching the metadata log.')
  const added = await trimaran(`quorum add --id ${id}`)
  expect(added.stdout).toBe(
    `Node ${id} is now a voter; the voters are 1, 2, 3.\n3 voters can tolerate 1 failure.\n`,
  )
  const twice = await trimaran(`quorum add --id ${id}`)
  expect(twice).toMatchObject({ code: 1, stderr: expect.stringContaining('is already a voter') })
  expect((await trimaran('quorum add')).code).toBe(2)
})

test('usage errors and unreachable clusters have distinct exit codes and suggest a fix', async () => {
  expect((await trimaran('topics create')).code).toBe(2)
  expect((await spawned('nonsense')).code).toBe(2)
  const unreachable = await spawned(`topics list -b 127.0.0.1:${await closedPort()}`)
  expect(unreachable.code).toBe(3)
  expect(unreachable.stderr).toContain('Check that the cluster is running')
  expect((await spawned('topics --help')).code).toBe(0)
  const noCluster = await trimaran('cluster status --dir /nonexistent-directory')
  expect(noCluster).toMatchObject({ code: 2 })
  expect(noCluster.stderr).toContain('trimaran cluster up --dir')
})
