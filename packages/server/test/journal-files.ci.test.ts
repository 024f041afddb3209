import * as fs from 'node:fs'
import { join } from 'node:path'
import { Prng, runToCompletion } from '@trimaran/common'
import { latestEventVersions } from '@trimaran/journal/file-format'
import { expect, test } from 'vitest'
import { JournalFiles } from '../src/journal/journal-files.ts'
import { Journal } from '../src/journal/journal.ts'
import { readJournal } from '../src/journal/read-files.ts'
import { openDiskStorage } from '../src/directories/node-storage.ts'
import { about, allPages, begun, gone, moved, replicated } from './support/journals.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const scratch = scratchDirectory()
const newDirectory = () => fs.mkdtempSync(join(scratch, 'data-'))
const mebibyte = 1024 ** 2

async function opened(dataDirectory, { totalBytes = 2 ** 40, clusterId = 'one' } = {}) {
  const volume = { totalBytes, usableBytes: totalBytes }
  const phrases = []
  const files = await JournalFiles.open({
    dataDirectory,
    owner: { clusterId, directoryId: 'd' },
    logEvent: (_level, phrase) => phrases.push(phrase),
    volume: async () => volume,
  })
  return { files, volume, phrases, ...begun(new Journal(files)) }
}

const idsIn = async directory => (await readJournal(directory)).map(({ id }) => id)
const sizesIn = directory =>
  Object.fromEntries(
    fs
      .readdirSync(join(directory, 'events'))
      .map(name => [name, fs.statSync(join(directory, 'events', name)).size]),
  )

test('events are written in the background, and a restart continues after a torn line without duplicating replayed events', async () => {
  const directory = newDirectory()
  const first = await opened(directory)
  first.journal.record(replicated(5, 'topic.created'))
  const id = first.emit(gone())
  await expect.poll(() => idsIn(directory), { interval: 10 }).toEqual(['m5.0', id])
  await first.files.abandon()
  const path = join(directory, 'events', 'metadata.000001.jsonl')
  fs.appendFileSync(path, '{"v":1,"id":"m6')
  const second = await opened(directory)
  for (const offset of [5, 6]) second.journal.record(replicated(offset, 'topic.created'))
  const next = second.emit(gone())
  await second.files.close()
  expect(await idsIn(directory)).toEqual(['m5.0', 'm6.0', id, next])
  expect(fs.readFileSync(path, 'utf8').match(/m5\.0/g)).toHaveLength(1)
  expect(await idsIn(join(directory, 'events'))).toHaveLength(4)
})

test('an ongoing event is read in its latest form, and is not written on every change', async () => {
  const directory = newDirectory()
  const { files, emit } = await opened(directory)
  const event = {
    kind: 'writes.refused',
    about: about('a', 0),
    facts: { fullNode: null },
    cost: { refusedRequests: 1 },
  }
  const continues = emit(event)
  for (let n = 0; n < 999; n++) emit({ ...event, about: about('a', 1), continues })
  await files.close()
  expect(await readJournal(directory)).toMatchObject([
    { about: { topics: [{ partitions: [[0, 1]] }] }, cost: { refusedRequests: 1000 } },
  ])
  expect(sizesIn(directory)['node.000001.jsonl']).toBeLessThan(1000)
})

test('a small volume has small files, of which four are kept (bound: journal files)', async () => {
  const directory = newDirectory()
  const { files, emit } = await opened(directory, { totalBytes: 16 * mebibyte })
  const ids = [emit(gone()), ...Array.from({ length: 1000 }, (_, n) => emit(moved(`g${n}`)))]
  await files.close()
  const sizes = Object.entries(sizesIn(directory)).filter(([name]) => name.startsWith('clients'))
  expect(sizes).toHaveLength(4)
  expect(Math.max(...sizes.map(([, size]) => size))).toBeLessThan(8192 + 300)
  expect(await idsIn(directory)).toEqual(expect.arrayContaining([ids[0], ids.at(-1)]))
})

test('pagination continues from memory into the files, across a line that is longer than a block', async () => {
  const directory = newDirectory()
  const first = await opened(directory)
  const nameOf = n => String(n).padEnd(n === 100 ? 200_000 : 1000, '.')
  for (let n = 0; n < 1000; n++) first.emit(moved(nameOf(n)))
  await first.files.close()
  const { journal, clock, files } = await opened(directory)
  expect(runToCompletion(journal.eventsInSteps()).length).toBeLessThan(300)
  const events = latestEventVersions((await allPages(journal, 'clients')).flat())
  expect(events.map(each => Number.parseInt(each.about.group)).reverse()).toEqual([
    ...Array(1000).keys(),
  ])
  expect(await allPages(journal, 'clients', clock.wallMs() + 1)).toEqual([[]])
  await files.close()
})

test('on a full disk the folder does not grow, new events go to the reserve, and the next start appends them', async () => {
  const directory = newDirectory()
  const { files, volume, phrases, emit } = await opened(directory)
  const before = sizesIn(directory)
  volume.usableBytes = mebibyte / 2
  const id = emit(gone())
  for (let n = 0; n < 3000; n++) emit(moved(String(n).padEnd(1000, '.')))
  await expect.poll(() => idsIn(directory), { interval: 10 }).toContain(id)
  expect(sizesIn(directory)).toEqual(before)
  expect(phrases).toEqual(['journal cannot be written'])
  await files.abandon()
  await (await opened(directory)).files.close()
  expect(fs.readFileSync(join(directory, 'events', 'node.000001.jsonl'), 'utf8')).toContain(id)
  expect(fs.readFileSync(join(directory, 'events', 'reserve.jsonl'), 'utf8').trim()).toBe('')
})

test('queued events are written once there is free space (bound: events queued for disk)', async () => {
  const directory = newDirectory()
  const { files, volume, phrases, emit } = await opened(directory)
  volume.usableBytes = 0
  const ids = Array.from({ length: 100 }, (_, n) => emit(moved(String(n).padEnd(32_000, '.'))))
  await expect.poll(() => phrases, { interval: 10 }).toHaveLength(1)
  volume.usableBytes = 2 ** 30
  await files.close()
  expect(await idsIn(directory)).toEqual(ids.slice(-65))
  expect(phrases.at(-1)).toBe('journal writes resumed')
})

test('a fatal error is on disk when the call returns', async () => {
  const directory = newDirectory()
  const { files, emit } = await opened(directory)
  const id = emit(gone())
  files.flushOnFatalError()
  expect(fs.readFileSync(join(directory, 'events', 'reserve.jsonl'), 'utf8')).toContain(id)
})

test("a file at the folder's path is left alone, and the journal continues in memory", async () => {
  const directory = newDirectory()
  fs.writeFileSync(join(directory, 'events'), 'mine')
  const { files, journal, phrases, emit } = await opened(directory)
  const id = emit(gone())
  await files.close()
  files.flushOnFatalError()
  expect(await allPages(journal, 'node')).toMatchObject([[{ id }]])
  expect(phrases).toEqual(['journal cannot be written'])
  expect(fs.readFileSync(join(directory, 'events'), 'utf8')).toBe('mine')
})

test("another cluster's journal is moved away, so that its offsets hide nothing", async () => {
  const directory = newDirectory()
  const first = await opened(directory)
  first.journal.record(replicated(900, 'topic.created'))
  await first.files.close()
  const second = await opened(directory, { clusterId: 'two' })
  second.journal.record(replicated(3, 'topic.created'))
  await second.files.close()
  expect(await idsIn(directory)).toEqual(['m3.0'])
  expect(await idsIn(join(directory, 'events', 'former'))).toEqual(['m900.0'])
})

test('a rejected directory gets no journal', async () => {
  const dataDirectory = newDirectory()
  fs.writeFileSync(join(dataDirectory, 'meta.properties'), 'version=1\nnode.id=7\ncluster.id=c\n')
  const metadataDirectory = join(dataDirectory, 'quorum')
  const options = {
    dataDirectory,
    metadataDirectory,
    clusterId: null,
    nodeId: 1,
    random: new Prng(1),
  }
  await expect(openDiskStorage({ ...options, onFailure: () => {} })).rejects.toThrow(
    'belongs to node 7',
  )
  expect(fs.readdirSync(dataDirectory)).not.toContain('events')
  expect(await readJournal(dataDirectory)).toEqual([])
})
