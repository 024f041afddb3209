import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { untilFirstAck } from './client.ts'
import type { Cluster } from './cluster.ts'
import { costIsKept } from './figures.ts'
import type { Measurement } from './measurement.ts'
import { fillCompileCache, OwnCluster, ownClusters } from './own-cluster.ts'
import { samplesOf } from './sides.ts'
import { inTurns } from './turns.ts'

const usualRounds = 7
const besideRounds = 2

/** Measures the time from running the CLI to the first acknowledged record. */
export const startProcesses: Measurement = {
  name: 'start',
  title: 'three processes: `cluster up` → first record acknowledged by all',
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    const cache = mkdtempSync(join(context.directory, 'compile-cache-'))
    const env = { ...process.env, NODE_COMPILE_CACHE: cache }
    const firstMs = await untilAcked(new OwnCluster(context, { env }))
    context.progress(`without a compile cache ${Math.round(firstMs)} ms`)
    await fillCompileCache(context, ownClusters(context))
    const options = {
      rounds,
      besideRounds,
      needsControl: true,
      needsProcesses: false,
      hasRelease: true,
    }
    const turns = await inTurns(context, options, async (cluster, at) => {
      const tookMs = await untilAcked(cluster)
      context.progress(`${at}/${rounds}${cluster.label}: ${Math.round(tookMs)} ms`)
      return tookMs
    })
    return {
      figures: [
        {
          name: 'three processes: launch → first acked record',
          headline: 'start',
          unit: 'ms',
          ...samplesOf(turns, tookMs => tookMs),
          must: [{ of: 'median', below: 1200 }],
          ratioMust: { below: 0.1 },
          releaseMust: costIsKept,
        },
        {
          name: 'first launch, with an empty compile cache',
          unit: 'ms',
          samples: [firstMs],
          must: [],
        },
      ],
      settings:
        `The time runs from launching \`trimaran cluster up\` on empty directories to the first ` +
        `acknowledged record in a new topic (acks=all, RF 3, min.insync.replicas=2), with fsync ` +
        `as in production. Kafka is timed from the start of its first node, which excludes ` +
        `storage formatting, or from the control command if its processes are not ` +
        `visible.${turns.note}`,
    }
  },
}

async function untilAcked(cluster: Cluster): Promise<number> {
  const launchedMs = performance.now()
  const ready = cluster.launch()
  const { addresses } = cluster
  // A command that fails must not leave the client waiting.
  await Promise.race([untilFirstAck(addresses), ready.then(() => untilFirstAck(addresses))])
  const sinceLaunchMs = performance.now() - launchedMs
  const tookMs = (await cluster.ageMs()) ?? sinceLaunchMs
  await ready
  await cluster.stop()
  return tookMs
}
