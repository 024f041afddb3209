/**
 * One cluster and one browser, shared by all files in `walks/`. Tests must not change the sample
 * topics and groups; they create their own.
 */
import { type LocalCluster, startCluster } from 'trimaran'
import type { Browser } from 'playwright-core'
import { fillWithSample } from './sample.ts'
import { registerSampleSchemas } from './sample-schemas.ts'
import { launch, Viewer } from './viewer.ts'

export interface Stage extends AsyncDisposable {
  readonly cluster: LocalCluster
  readonly browser: Browser
  /** Logged in at node 1, with full access. */
  readonly viewer: Viewer
}

export async function setStage(): Promise<Stage> {
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(await startCluster({ nodes: 3, console: true, registry: true }))
  // The default is too short for the writes of the sample on a busy machine.
  cluster.waitMs = 20_000
  const browser = stack.use(await launch())
  await fillWithSample(cluster)
  await registerSampleSchemas(cluster.registryUrl)
  const viewer = await Viewer.at(browser, cluster.consoleLink(1))
  const kept = stack.move()
  return { cluster, browser, viewer, [Symbol.asyncDispose]: () => kept.disposeAsync() }
}
