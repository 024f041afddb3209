import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { Settings } from '../../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { buildPackage, root } from '../builds.ts'
import { untilHealthy } from '../client.ts'
import { TrimaranCluster } from '../cluster.ts'

/** Starts a cluster of the built package for the current test. */
export async function launchCluster(settings: Settings = {}, nodes = 3): Promise<TrimaranCluster> {
  const main = join(await buildPackage(root), 'bin/trimaran')
  const cluster = new TrimaranCluster({ main, nodes, settings, port: await allocatePorts() })
  onTestFinished(() => cluster.stop())
  await cluster.launch()
  await untilHealthy(cluster.addresses)
  return cluster
}
