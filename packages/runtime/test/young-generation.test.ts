import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'

const sourceUrl = (name: string) => JSON.stringify(new URL(`../src/${name}.ts`, import.meta.url))

// V8's flags apply to the whole process, so this runs in a child process.
const program = `
  import { setImmediate } from 'node:timers/promises'
  import { getHeapSpaceStatistics } from 'node:v8'
  import { collectGarbage, tuneHeapGrowth } from ${sourceUrl('heap-memory')}
  import { allowYoungGenerationGrowth } from ${sourceUrl('young-generation')}

  async function sizeAfterLoadMiB() {
    const live = []
    for (let round = 0; round < 1_000; round++) {
      live[round % 50] = new Array(10_000).fill(round)
      await setImmediate()
    }
    const { space_size } = getHeapSpaceStatistics().find(each => each.space_name === 'new_space')
    return Math.round(space_size / 2 ** 20)
  }
  tuneHeapGrowth()
  await collectGarbage('last-resort')
  const before = await sizeAfterLoadMiB()
  allowYoungGenerationGrowth(true)
  console.log(JSON.stringify([before, await sizeAfterLoadMiB()]))
`

test('a young generation that has shrunk grows back to 16 MiB under load, and no further', () => {
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program])
  expect(JSON.parse(output.toString())).toEqual([2, 16])
})
