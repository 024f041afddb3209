import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'

const sourceUrl = (name: string) => JSON.stringify(new URL(`../src/${name}.ts`, import.meta.url))

// V8's flags apply to the whole process, so this runs in a child process.
const program = `
  import { setImmediate } from 'node:timers/promises'
  import { getHeapSpaceStatistics } from 'node:v8'
  import { collectGarbage, tuneHeapGrowth } from ${sourceUrl('heap-memory')}
  import { allowYoungGenerationGrowth } from ${sourceUrl('young-generation')}

  function capacityMiB() {
    const space = getHeapSpaceStatistics().find(each => each.space_name === 'new_space')
    // space_size counts only committed pages, and V8 commits them on demand.
    return Math.round((space.space_used_size + space.space_available_size) / 2 ** 20)
  }

  // While V8 marks the old generation, it postpones scavenges and lets the semi-space exceed its
  // capacity. A single sample can fall into such a phase, so this returns a median.
  async function capacityAfterLoadMiB() {
    const live = []
    const samples = []
    for (let round = 0; round < 1_000; round++) {
      live[round % 50] = new Array(10_000).fill(round)
      await setImmediate()
      if (round >= 600) samples.push(capacityMiB())
    }
    return samples.sort((a, b) => a - b)[200]
  }
  tuneHeapGrowth()
  await collectGarbage('last-resort')
  const before = await capacityAfterLoadMiB()
  allowYoungGenerationGrowth(true)
  console.log(JSON.stringify([before, await capacityAfterLoadMiB()]))
`

test('the capacity of a semi-space grows back to 8 MiB under load, and no further', () => {
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program])
  expect(JSON.parse(output.toString())).toEqual([1, 8])
})
