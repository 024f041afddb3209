/** The tools that read the log directories of a stopped node. The tests run in order. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { storedIdentity } from '@trimaran/config/data-directory'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const directory = scratchDirectory()
const start = () => startCluster({ nodes: 1, logDirs: 2, inMemory: false, directory })
const cluster = await start()
const [first, second] = cluster.logDirs.paths(1)
for (const name of ['a', 'b']) {
  await cluster.createTopic({ name, partitions: 1 })
  await command(`produce ${name} -b ${cluster.bootstrapServers}`, name)
}
await cluster.stop()
const { clusterId, directoryId } = storedIdentity(second)
const replaced = `replaced.log.dir.ids=${directoryId}`
const format = `format -t ${clusterId}`
const failure = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) })

function storage(line: string, paths = [first, second], setting = '') {
  const file = join(directory, 'server.properties')
  writeFileSync(file, `node.id=1\nlog.dirs=${paths.join(', ')},\n${setting}`)
  return command(`script kafka-storage.sh ${line} -c ${file}`)
}

function unmount(path: string) {
  renameSync(path, `${path}.away`)
  mkdirSync(path)
  onTestFinished(() => {
    rmSync(path, { recursive: true })
    renameSync(`${path}.away`, path)
  })
}

test('kafka-storage formats all directories, and later an added one', async () => {
  const [x, y, z] = ['x', 'y', 'z'].map(name => join(directory, name))
  const line = (kind, path) =>
    `Formatting ${kind} directory ${path} with metadata.version 4.4-IV2.\n`
  expect(await storage(format, [x, join(x, 'inner')])).toMatchObject(failure('is inside'))
  expect(existsSync(x)).toBe(false)
  expect((await storage(format, [x, y])).stdout).toBe(line('metadata', x) + line('data', y))
  const { code, stdout } = await storage('info', [x, y, z])
  expect([code, stdout.replace(/{.*}/, '{}')]).toEqual([
    1,
    `Found log directories:\n  ${x}\n  ${y}\n\nFound metadata: {}\n\nFound problem:\n  ${z} does not exist\n\n`,
  ])
  expect(await storage(format, [x, y, z])).toMatchObject(failure('already formatted'))
  expect((await storage(`${format} -g`, [x, y, z])).stdout).toBe(line('data', z))
  expect((await storage('info', [x, y, z])).code).toBe(0)
  expect(await storage(`${format} -g`, [y, x])).toMatchObject(failure('check the mount'))
})

test('kafka-storage formats an unmounted directory only once it is declared replaced', async () => {
  unmount(second)
  expect(await storage(`${format} -g`)).toMatchObject({ ...failure(replaced), code: 0 })
  expect((await storage('info')).stdout).toContain(replaced)
  expect(readdirSync(second)).toEqual([])
  await storage(`${format} -g`, [first, second], replaced)
  expect(readdirSync(second)).toEqual(['meta.properties'])
})

test('kafka-storage does not format an unmounted first directory', async () => {
  unmount(first)
  expect(await storage(`${format} -g`)).toMatchObject(failure('mount it there'))
  expect(readdirSync(first)).toEqual([])
})

test('strays names the directories that it was not given', async () => {
  expect((await command(`strays list ${first}`)).stderr).toContain(second)
  expect(await command(`strays list ${first} ${second}`)).toMatchObject({ code: 0, stderr: '' })
})

test('quorum recover reports a missing directory, and does not rebuild without it', async () => {
  unmount(second)
  const recover = (flags: string) => command(`quorum recover ${first} ${flags}`)
  expect(await recover('--dry-run')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(replaced),
  })
  rmSync(join(first, 'quorum'), { recursive: true })
  expect(await recover('--yes --force')).toMatchObject(failure(replaced))
  expect(existsSync(join(first, 'quorum'))).toBe(false)
  const { stdout } = await recover(`--dry-run --json -o ${replaced}`)
  expect(JSON.parse(stdout).rebuiltTopics).toHaveLength(1)
})

test('quorum recover rejects a secondary directory, and a copy without its own', async () => {
  expect(await command(`quorum recover ${second} --yes`)).toMatchObject(failure('first log dir'))
  const copies = [first, second].map(path => `${path}.copy`)
  for (const path of [first, second]) cpSync(path, `${path}.copy`, { recursive: true })
  expect(await command(`quorum recover ${copies[0]} --yes`)).toMatchObject(failure(replaced))
  expect((await command(`quorum recover ${copies.join()} --dry-run`)).stdout).toContain(
    'directories: a',
  )
})

test('quorum recover rebuilds the topics of all directories', async () => {
  const { stdout } = await command(`quorum recover ${first} --yes --json`)
  expect(JSON.parse(stdout).rebuiltTopics).toEqual(['a', 'b'])
  const recovered = await start()
  onTestFinished(() => recovered.stop())
  for (const name of ['a', 'b']) {
    const line = `consume ${name} --from-beginning -n 1 -b ${recovered.bootstrapServers}`
    expect((await command(line)).stdout).toBe(`${name}\n`)
  }
})
