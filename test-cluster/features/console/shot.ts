/**
 * Takes screenshots (light, dark and 390 px) of the sample cluster or of a running console.
 *
 *   node test-cluster/features/console/shot.ts FOLDER [--link LINK] [--kill NODE] '#/topics' …
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { setStage } from './stage.ts'
import { launch, type Look, looks, Viewer } from './viewer.ts'

const options = { link: { type: 'string' }, kill: { type: 'string' } } as const
const { values, positionals } = parseArgs({ options, allowPositionals: true })
const [folder, ...hashes] = positionals

await using stack = new AsyncDisposableStack()

async function viewerOfSample(): Promise<Viewer> {
  const { cluster, viewer } = stack.use(await setStage())
  if (values.kill !== undefined) await cluster.kill(Number(values.kill))
  return viewer
}

const viewer = await (values.link === undefined
  ? viewerOfSample()
  : Viewer.at(stack.use(await launch()), values.link))
for (const hash of hashes) {
  await viewer.open(hash)
  // Rates need a second sample.
  await sleep(2500)
  for (const look of Object.keys(looks) as Look[]) {
    await viewer.wear(look)
    await viewer.shoot(hash.match(/\w+/g)?.join('-') ?? 'overview', look, folder)
  }
}
for (const problem of viewer.problems) process.stderr.write(`${problem}\n`)
