import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from '@trimaran/testkit'
import { readBatchHeader } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { HistoryFile } from '../src/history-file.ts'
import { Load } from '../src/load/load.ts'
import { singleTopic } from '../src/load/topics.ts'

test('plain and transactional producers use the configured compression codec', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-compression-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  await using cluster = await startCluster({ nodes: 1, inMemory: false, directory })
  await cluster.createTopic({ name: 't', partitions: 1 })
  const storedKinds = () => {
    const kinds = new Set()
    for (const path of globSync(join(directory, '**/t-0/*.log'))) {
      const bytes = readFileSync(path)
      for (let at = 0; at < bytes.length;) {
        const { compression, isTransactional, isControl, sizeBytes } = readBatchHeader(bytes, at)
        if (!isControl) kinds.add(`${isTransactional ? 'transactional' : 'plain'} ${compression}`)
        at += sizeBytes
      }
    }
    return [...kinds].sort()
  }
  const file = new HistoryFile(join(directory, 'history.jsonl'))
  const load = new Load({
    bootstrapServers: cluster.bootstrapServers,
    topics: singleTopic('t', 1, {}),
    producers: 1,
    consumers: 0,
    acks: -1,
    compression: 'zstd',
    recordsPerSecond: 100,
    transactions: true,
    seed: 1,
    file,
  })
  load.start()
  await expect.poll(storedKinds, { timeout: 20_000 }).toEqual(['plain zstd', 'transactional zstd'])
  await load.finish(0)
  await load.close()
  file.close()
})
