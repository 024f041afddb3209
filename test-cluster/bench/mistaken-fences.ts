import { readLogTail } from '@trimaran/local-cluster/processes/node-log'
import { logEntries } from '../support/cli-cluster.ts'
import { untilHealthy } from './cluster.ts'
import { megabytesPerSecond, produceTo, withTopic } from './load.ts'
import type { Measurement } from './measurement.ts'
import { OwnCluster } from './own-cluster.ts'

/** A round is a minute. */
const usualRounds = 10
const load = { recordSizeBytes: 1024, batchBytes: 64 * 1024, warmUpMs: 0, durationMs: 60_000 }
/** Retention keeps about 3 GB on each node. */
const topicSettings = {
  'retention.bytes': String(512 * 1024 * 1024),
  'segment.bytes': String(128 * 1024 * 1024),
  'file.delete.delay.ms': '1000',
}

/**
 * Counts false positives of failure detection under load. No node fails, so every fencing is one.
 */
export const mistakenFences: Measurement = {
  name: 'mistaken-fences',
  title: 'nodes fenced by mistake in ten minutes of full load',
  isOnDemand: true,
  async measure(context) {
    const settings = { 'log.retention.check.interval.ms': '2000' }
    const cluster = new OwnCluster(context, { settings })
    await cluster.launch()
    await untilHealthy(cluster.addresses)
    const minutes = context.rounds(usualRounds)
    const count = (phrase: string): number =>
      cluster.nodeIds
        .flatMap(nodeId => logEntries(readLogTail(cluster.directory, nodeId, Infinity)))
        .filter(({ msg }) => msg === phrase).length
    const topic = `mistaken-fences-${process.pid}`
    const run = async (): Promise<void> => {
      for (let at = 1; at <= minutes; at++) {
        const rate = megabytesPerSecond(await produceTo(cluster.addresses, topic, load))
        context.progress(
          `${at}/${minutes}: ${rate.toFixed(0)} MB/s, ${count('peer is unresponsive')} unresponsive-peer reports so far`,
        )
      }
    }
    await withTopic(cluster.addresses, topic, run, topicSettings)
    const samples = [count('broker fenced')]
    await cluster.stop()
    return {
      figures: [
        {
          name: `nodes fenced by mistake in ${minutes} min of full load`,
          unit: 'count',
          samples,
          must: [{ of: 'max', below: 1 }],
        },
      ],
      settings:
        'four producers write 1 KiB records as fast as they are acknowledged (6 partitions, RF 3, acks=all), on the cores that the three nodes use; time-outs are the defaults. The count is of the lines `broker fenced` in the logs of the nodes.',
    }
  },
}
