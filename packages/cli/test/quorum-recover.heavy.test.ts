import { existsSync, mkdtempSync, readdirSync, rmSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startTrimaran, trimaran } from '@trimaran/test-support/cli/local-cli'

const port = await allocatePorts()
const server = `127.0.0.1:${port}`
let directory: string

const local = (...args) => trimaran(...args, '--dir', directory)
const dataOf = id => join(directory, `node-${id}`, 'data')
const produce = (input, ...more) =>
  startTrimaran(['produce', 'orders', '-b', server, ...more], { input }).ended
const consume = async (...more) =>
  (await trimaran('consume', 'orders', '--from-beginning', '--exit-at-end', '-b', server, ...more))
    .stdout

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trimaran-recover-'))
})
afterEach(async () => {
  await local('cluster', 'down')
  rmSync(directory, { recursive: true, force: true })
})

test('a working quorum is left alone, and one without a majority is recovered from a surviving node', async () => {
  await local('cluster', 'up', '-d', '-p', String(port))
  await produce('a\nb\n')
  expect(await local('quorum', 'recover')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is in a working quorum led by'),
  })
  expect(await trimaran('quorum', 'recover', dataOf(1), '--force', '--yes')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Node 1 is running. Stop it first'),
  })
  for (const id of [1, 3]) {
    await local('cluster', 'kill', String(id))
    rmSync(dataOf(id), { recursive: true })
  }
  const { stdout, code } = await local('quorum', 'recover', '--yes')
  expect(stdout).toMatch(
    /^Node 2 has the metadata .*\nKeeps: +1 topic \(orders\)[^]*quorum is recovered/,
  )
  expect(code).toBe(0)
  await local('cluster', 'restart', '1')
  await expect.poll(async () => (await produce('c\n')).code, { timeout: 30_000 }).toBe(0)
  expect(await consume()).toBe('a\nb\nc\n')
}, 120_000)

test('a running node, as in a pod, recovers the quorum without a restart', async () => {
  await local('cluster', 'up', '-d', '-p', String(port))
  await produce('a\nb\n')
  const status = async () => JSON.parse((await local('cluster', 'status', '--json')).stdout)
  const { pid } = (await status()).nodes[1]
  for (const id of [1, 3]) await local('cluster', 'kill', String(id))
  for (const id of [1, 3]) rmSync(dataOf(id), { recursive: true })
  const empty = [1, 3].map(id => local('cluster', 'restart', String(id)))
  const readyz = id =>
    fetch(`http://127.0.0.1:${port + 1999 + id}/readyz`).then(each => each.text())
  const soon = { timeout: 30_000 }
  await expect.poll(() => readyz(1), soon).toBe('waits for a leader of the quorum\n')
  expect(await readyz(2)).toBe('ok\n')
  expect(await trimaran('quorum', 'recover', dataOf(2), '--yes')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('quorum is recovered. Node 2 is the leader.'),
  })
  await Promise.all(empty)
  await expect.poll(() => Promise.all([1, 2, 3].map(readyz)), soon).toEqual(Array(3).fill('ok\n'))
  const { nodes, quorum } = await status()
  expect([nodes[1].pid, quorum.voters.toSorted()]).toEqual([pid, [1, 2, 3]])
  expect(await consume()).toBe('a\nb\n')
}, 120_000)

test('a single node with a destroyed metadata log rebuilds its topics from their directories', async () => {
  await local('cluster', 'up', '-d', '-n', '1', '-p', String(port))
  await produce('a\nb\n')
  expect(await consume('--group', 'g')).toBe('a\nb\n')
  await local('cluster', 'down')
  const level = join(dataOf(1), 'quorum', 'level')
  for (const name of readdirSync(level)) truncateSync(join(level, name), 3)
  const dry = await trimaran('quorum', 'recover', dataOf(1), '--dry-run', '--json')
  expect(JSON.parse(dry.stdout)).toMatchObject({
    rebuiltTopics: ['__consumer_offsets', 'orders'],
    isDone: false,
  })
  const names = readdirSync(join(dataOf(1), 'quorum')).filter(name => name !== '.ballast')
  expect(names.sort()).toEqual(['last-durable', 'level', 'node-location.json'])
  const done = await trimaran('quorum', 'recover', dataOf(1), '--json', '--yes')
  expect(existsSync(join(JSON.parse(done.stdout).formerLog, 'level'))).toBe(true)
  await local('cluster', 'up', '-d')
  await produce('c\n')
  expect(await consume()).toBe('a\nb\nc\n')
  expect(await consume('--group', 'g')).toBe('c\n')
}, 120_000)
