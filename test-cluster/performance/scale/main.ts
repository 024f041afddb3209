/**
 * Prints the cost of events in a large cluster (docs/reference/limits.md). `--count` prints JSON
 * with the number of code blocks executed, which is the same on every machine but distorts the
 * timings.
 */
import { Session } from 'node:inspector'
import { parseArgs } from 'node:util'
import { assert, must } from '@trimaran/common'
import type { Cost, Meter, Size } from './events.ts'

const { values } = parseArgs({
  options: {
    size: { type: 'string', multiple: true, default: ['100x1000000'] },
    restarts: { type: 'string' },
    count: { type: 'boolean', default: false },
  },
})

function sizeOf(text: string): Size {
  const [brokers = 0, partitions = 0] = text.split('x').map(Number)
  assert(
    brokers > 3 && partitions > 0,
    `--size ${text} is BROKERSxPARTITIONS, with 4 brokers or more`,
  )
  const restarts = Number(values.restarts ?? brokers)
  assert(restarts > 0 && restarts <= brokers, `--restarts is a number from 1 to ${brokers}`)
  return { brokers, partitions, restarts }
}

/** V8 counts only in code compiled from now on. The session responds before `post` returns. */
function countBlocks(): () => number {
  const session = new Session()
  session.connect()
  session.post('Profiler.enable')
  session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
  return () => {
    let blocks: number | undefined
    session.post('Profiler.takePreciseCoverage', (_error, { result }) => {
      blocks = result
        .filter(({ url }) => /\/packages\/[^/]+\/src\/(?!testing)/.test(url))
        .flatMap(({ functions }) => functions.flatMap(({ ranges }) => ranges))
        .reduce((sum, { count }) => sum + count, 0)
    })
    return must(blocks, 'V8 has counted')
  }
}

const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`

const printer: Meter = {
  takeWork: () => 0,
  onCost: ({ event, changes, busiestMs, standbyMs, longestTurnMs }) =>
    console.log(
      `${event}: ${changes} changes; busiest node ${Math.round(busiestMs)} ms, ` +
        `standby ${Math.round(standbyMs)} ms, longest turn ${Math.round(longestTurnMs)} ms`,
    ),
  onMemory: ({ snapshotBytes, heapBytes }) => {
    console.log(`snapshot: ${megabytes(snapshotBytes)}`)
    if (heapBytes !== null) console.log(`heap of a controller: ${megabytes(heapBytes)}`)
  },
}

const sizes = values.size.map(sizeOf)
const takeWork = values.count ? countBlocks() : null
const { runEvents } = await import('./events.ts')
for (const size of sizes) {
  if (takeWork === null) await runEvents(size, printer)
  else {
    const costs: Cost[] = []
    await runEvents(size, { takeWork, onCost: cost => costs.push(cost), onMemory: () => {} })
    console.log(JSON.stringify(costs))
  }
}
