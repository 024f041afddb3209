/** Prints the heap usage of an empty replica. Requires --expose-gc. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { getHeapSpaceStatistics } from 'node:v8'
import { startCluster } from '@trimaran/testkit'

const partitions = 10
/**
 * Topics that are created before the measurement, so that code is compiled and maps have some size.
 */
const warmUpTopics = 100
const topics = 300
/**
 * Requests, snapshots and writes in progress add megabytes to a single sample, and last longer on a
 * busy machine. The smallest of several samples is what the idle cluster retains.
 */
const samples = 3
const sampleIntervalMs = 500

/** Compiled code grows with the duration of the run, not with the number of replicas. */
const compiledCodeBytes = (): number =>
  getHeapSpaceStatistics()
    .filter(space => /code|trusted/.test(space.space_name))
    .reduce((total, space) => total + space.space_used_size, 0)

const directory = mkdtempSync(join(tmpdir(), 'trimaran-idle-'))
const cluster = await startCluster({ inMemory: false, directory, logLevel: 'silent' })

async function make(prefix: string, count: number): Promise<number> {
  const configs = { 'min.insync.replicas': '2' }
  for (let at = 0; at < count; at++)
    await cluster.createTopic({
      name: `${prefix}-${at}`,
      partitions,
      replicationFactor: 3,
      configs,
    })
  let smallest = Infinity
  for (let sample = 0; sample < samples; sample++) {
    await sleep(sampleIntervalMs)
    await globalThis.gc?.({ type: 'major', execution: 'async' })
    const { heapUsed, arrayBuffers } = process.memoryUsage()
    smallest = Math.min(smallest, heapUsed + arrayBuffers - compiledCodeBytes())
  }
  return smallest
}

const before = await make('warm', warmUpTopics)
const after = await make('idle', topics)
process.stdout.write(`${Math.round((after - before) / (topics * partitions * 3))}\n`)
await cluster.stop()
rmSync(directory, { recursive: true, force: true })
