import { megabytesPerSecond, partitionCount, produceTo, withTopic } from './load.ts'
import type { Measurement } from './measurement.ts'
import { withRunning } from './running.ts'

const usualRounds = 1
/** With three brokers these producers have 33 connections. */
const producers = 11
const valueBytes = 1024
const batchBytes = 16 * 1024
const warmUpMs = 2_000
const durationMs = 5_000

/**
 * Measures topics whose replicas all sync a record before it is acknowledged. One fsync serves many
 * records.
 */
export const fsync: Measurement = {
  name: 'fsync',
  title: 'throughput with an fsync before every acknowledgement, relative to no fsync',
  areRunning: true,
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    const shares = await withRunning(context, async ([ours]) => {
      const addresses = ours?.addresses ?? []
      const rate = async (topic: string, configs: Record<string, string>): Promise<number> => {
        const load = { recordSizeBytes: valueBytes, batchBytes, producers, warmUpMs, durationMs }
        const produce = () => produceTo(addresses, topic, load)
        return megabytesPerSecond(await withTopic(addresses, topic, produce, configs))
      }
      const taken: number[] = []
      for (let at = 1; at <= rounds; at++) {
        const without = await rate(`fsync-off-${at}-${process.pid}`, {})
        const withFsync = await rate(`fsync-on-${at}-${process.pid}`, { 'flush.messages': '1' })
        taken.push(withFsync / without)
        context.progress(
          `${at}/${rounds}: ${withFsync.toFixed(0)} MB/s with fsync, ${without.toFixed(0)} MB/s without`,
        )
      }
      return taken
    })
    return {
      figures: [
        {
          name: 'throughput with flush.messages=1, relative to the default',
          unit: 'share',
          samples: shares,
          must: [{ of: 'median', atLeast: 0.5 }],
        },
      ],
      settings:
        `${producers} producers, each connected to every broker, send 1 KiB records in ` +
        `${batchBytes / 1024} KiB batches to ${partitionCount} partitions, alternately with and ` +
        `without fsync. A round lasts ${durationMs / 1000} s after ${warmUpMs / 1000} s of ` +
        `warm-up.`,
    }
  },
}
