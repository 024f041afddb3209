import { join } from 'node:path'
import { Level } from 'level'
import { expect, test } from 'vitest'
import type { QuorumWrite } from '@trimaran/raft'
import { LevelQuorumStore } from '../src/quorum-store/level-quorum-store.ts'
import { type QuorumItem, readQuorum } from '../src/quorum-store/quorum-reader.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const scratch = scratchDirectory()

const onFailure = (error: Error): never => {
  throw error
}
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)

/** A store with a snapshot up to offset 3 and entries from there to 9. */
async function filled(name: string): Promise<{ directory: string; store: LevelQuorumStore }> {
  const directory = join(scratch, name)
  const store = await LevelQuorumStore.open({ directory, onFailure })
  const write = (change: QuorumWrite) => new Promise<void>(done => store.write(change, done))
  const entries = Array.from({ length: 10 }, (_, number) => ({
    epoch: 1,
    kind: 'data' as const,
    payload: bytes(`entry ${number}`),
  }))
  await write({ append: { baseOffset: 0, entries } })
  const id = { endOffset: 3, epoch: 1 }
  await write({ snapshot: { id, voters: bytes('voters'), state: bytes('state') } })
  return { directory, store }
}

async function read(directory: string): Promise<string[]> {
  const text = (item: QuorumItem): string => {
    if (item.kind === 'entry') return Buffer.from(item.entry.payload).toString()
    if (item.kind === 'snapshot') {
      return `${Buffer.from(item.voters).toString()}, ${Buffer.from(item.records).toString()}`
    }
    return item.kind === 'problem' ? item.message : item.kind
  }
  const found: string[] = []
  for await (const item of readQuorum(directory)) found.push(text(item))
  return found
}

const entriesFrom = (first: number): string[] =>
  Array.from({ length: 10 - first }, (_, number) => `entry ${first + number}`)

test('the log can be read while its store is open, and the store keeps working', async () => {
  const { directory, store } = await filled('open')
  expect(await read(directory)).toEqual(['state', 'voters, state', ...entriesFrom(3)])
  await new Promise<void>(done => {
    store.write({ vote: { epoch: 2, votedFor: 1, led: false } }, done)
  })
  await store.close()
})

test('corrupt and missing entries are reported, and the others are read', async () => {
  const { directory, store } = await filled('corrupt')
  await store.close()
  const db = new Level<string, Buffer>(join(directory, 'level'), { valueEncoding: 'buffer' })
  await db.put('e0000000000000005', Buffer.from('no entry at all, but long enough'))
  await db.del('e0000000000000007')
  await db.close()
  expect(await read(directory)).toEqual([
    'state',
    'voters, state',
    'entry 3',
    'entry 4',
    'entry 5 has a wrong checksum',
    'entry 6',
    '1 entries are missing before entry 8',
    'entry 8',
    'entry 9',
  ])
})

test('a directory without a metadata log is rejected', async () => {
  await expect(read(scratch)).rejects.toThrow('contains no metadata log')
})
