import { spawn } from 'node:child_process'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { Prng } from '@trimaran/common'
import { writePid } from '@trimaran/local-cluster/processes/state'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { fileFaults } from '../src/faults.ts'
import { NodeFiles } from '../src/targets/node-files.ts'

const scratch = fs.mkdtempSync(join(tmpdir(), 'trimaran-node-files-'))
afterAll(() => fs.rmSync(scratch, { recursive: true, force: true }))

const segment = 'a-0/00000000000000000000.log'
const index = 'a-0/00000000000000000000.index'
const topicId = 'a-0/partition.metadata'
const names = [index, segment, topicId, 'meta.properties', 'quorum/000003.log']

function write(folder: string, letter: string, files = names): void {
  for (const name of files) {
    fs.mkdirSync(dirname(join(folder, name)), { recursive: true })
    fs.writeFileSync(join(folder, name), letter.repeat(10_000))
  }
}

const contentOf = (folder: string): Record<string, string> =>
  Object.fromEntries(
    fs
      .readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter(entry => entry.isFile())
      .map(entry => join(entry.parentPath, entry.name))
      .map(path => [relative(folder, path), fs.readFileSync(path, 'latin1')]),
  )

/**
 * Returns a cluster whose node 1 was backed up with files full of "o", and has files full of "n"
 * now.
 */
async function cluster(seed = 1) {
  const directory = fs.mkdtempSync(join(scratch, 'cluster-'))
  const data = join(directory, 'node-1/data')
  const files = new NodeFiles(directory, new Prng(seed))
  write(data, 'o')
  await files.backUp(1)
  write(data, 'n')
  return { directory, data, files }
}

function kindOf(text: string | undefined): string {
  if (text === undefined) return 'gone'
  if (text.length < 10_000) return text === '' ? 'empty' : 'short'
  if (text.includes('\0')) return `${text.split('\0').length - 1} zeros`
  return text.startsWith('o') ? 'old' : 'same'
}

test.each([
  ['remove-partitions', 'gone, gone, gone, same, same'],
  ['empty-segments', 'same, empty, same, same, same'],
  ['shorten-segments', 'same, short, same, same, same'],
  ['zero-pages', 'same, 4096 zeros, same, same, same'],
  ['empty-topic-ids', 'same, same, empty, same, same'],
  ['remove-quorum', 'same, same, same, same, gone'],
  ['new-disk', 'gone, gone, gone, gone, gone'],
  ['restore-data', 'old, old, old, old, same'],
  ['restore-quorum', 'same, same, same, same, old'],
] as const)('%s leaves index, segment, topic id, identity and quorum %s', async (harm, kinds) => {
  const { directory, data, files } = await cluster()
  await files.applyFault(harm, 1)
  const content = contentOf(data)
  expect(names.map(name => kindOf(content[name])).join(', ')).toBe(kinds)
  expect(fs.readFileSync(join(directory, 'node-1/faults.log'), 'utf8')).toContain(`${harm} data/`)
})

test('a restore removes files created after the backup', async () => {
  const { data, files } = await cluster()
  write(data, 'n', ['b-0/partition.metadata', 'a-0/00000000000000000007.log'])
  await files.applyFault('restore-data', 1)
  expect(Object.keys(contentOf(data)).toSorted()).toEqual(names)
})

test.each(fileFaults)('%s affects neither other nodes nor symlink targets', async harm => {
  for (let seed = 0; seed < 5; seed++) {
    const { directory, data, files } = await cluster(seed)
    const other = join(directory, 'node-2/data')
    write(other, 'x')
    fs.symlinkSync(join(other, 'a-0'), join(data, 'linked-0'))
    fs.symlinkSync(join(other, segment), join(data, 'a-0/00000000000000000009.log'))
    const before = contentOf(other)
    await files.applyFault(harm, 1)
    expect(contentOf(other)).toEqual(before)
  }
})

test('a zeroed page is restored, unless the node has already repaired it', async () => {
  const { data, files } = await cluster()
  const whole = contentOf(data)
  await files.applyFault('zero-pages', 1)
  expect(await files.restoreZeroedRanges()).toBe(true)
  expect(contentOf(data)).toEqual(whole)
  for (const deal of [
    path => fs.writeFileSync(path, 'c'.repeat(10_000)),
    fs.truncateSync,
    fs.rmSync,
  ]) {
    write(data, 'n')
    await files.applyFault('zero-pages', 1)
    deal(join(data, segment))
    const dealtWith = contentOf(data)
    expect(await files.restoreZeroedRanges()).toBe(false)
    expect(contentOf(data)).toEqual(dealtWith)
  }
})

test('a running node, a missing backup and missing files are errors that change nothing', async () => {
  const { directory, data, files } = await cluster()
  const before = contentOf(data)
  fs.rmSync(join(directory, 'node-1/backup'), { recursive: true })
  await expect(files.applyFault('restore-data', 1)).rejects.toThrow('Node 1 has no backup')
  await expect(files.applyFault('new-disk', 2)).rejects.toThrow('Node 2 has no files for new-disk')
  const node = spawn(process.execPath, [
    '-e',
    'setTimeout(() => {}, 60_000)',
    '/node-process.js',
    join(directory, 'node-1/server.properties'),
  ])
  onTestFinished(() => void node.kill())
  writePid(directory, 1, node.pid)
  await expect(files.applyFault('new-disk', 1)).rejects.toThrow('Node 1 is running')
  await expect(files.backUp(1)).rejects.toThrow('Node 1 is running')
  expect(contentOf(data)).toEqual(before)
})

test.each(fileFaults.filter(fault => !fault.endsWith('quorum')))(
  '%s reaches a partition in the second log directory',
  async fault => {
    const directory = fs.mkdtempSync(join(scratch, 'cluster-'))
    const second = join(directory, 'node-1/data-2')
    const files = new NodeFiles(directory, new Prng(1), 2)
    write(join(directory, 'node-1/data'), 'o', ['meta.properties'])
    write(second, 'o', [segment, topicId])
    await files.backUp(1)
    write(second, 'n', [segment, topicId])
    const before = contentOf(second)
    await files.applyFault(fault, 1)
    expect(contentOf(second)).not.toEqual(before)
    expect(kindOf(contentOf(second)[segment]) === 'old').toBe(fault === 'restore-data')
  },
)
