import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'

const sourceUrl = (path: string) => JSON.stringify(new URL(path, import.meta.url))

const reportSemiSpace = `
  import { getHeapSpaceStatistics } from 'node:v8'
  import { parentPort } from 'node:worker_threads'
  const space = getHeapSpaceStatistics().find(each => each.space_name === 'new_space')
  parentPort.postMessage(Math.round((space.space_used_size + space.space_available_size) / 2 ** 20))
`

// V8's flags apply to the whole process, so this runs in a child process.
const program = `
  import { once } from 'node:events'
  import { Worker } from 'node:worker_threads'
  import { tuneHeapGrowth } from ${sourceUrl('../../runtime/src/heap-memory.ts')}
  import { startWithFullYoungGeneration } from ${sourceUrl('../src/console/worker/initial-heap.ts')}
  import { workerResourceLimits } from ${sourceUrl('../src/in-process/worker-memory.ts')}

  const start = budgetBytes =>
    new Worker(${JSON.stringify(reportSemiSpace)}, {
      eval: true,
      resourceLimits: workerResourceLimits(budgetBytes, 256),
    })
  const semiSpaceMiB = async worker => (await once(worker, 'message'))[0]
  tuneHeapGrowth()
  console.log(JSON.stringify({
    ample: await semiSpaceMiB(startWithFullYoungGeneration(() => start(Infinity))),
    small: await semiSpaceMiB(startWithFullYoungGeneration(() => start(2 ** 25))),
    later: await semiSpaceMiB(start(Infinity)),
  }))
`

test('the console starts with the semi-space that its memory share allows, and later workers do not', () => {
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program])
  expect(JSON.parse(output.toString())).toEqual({ ample: 8, small: 1, later: 1 })
})
