import { expect, test } from 'vitest'
import { SeedRunner } from './seed-runner.ts'
import { parseOptions, type RunOptions } from './options.ts'

async function seedsRun(wantsMore: (count: number) => boolean): Promise<number[]> {
  const options = parseOptions(['--seeds', '2', '--workers', '1', '--seconds', '1']) as RunOptions
  const seeds: number[] = []
  await new SeedRunner(options, ({ seed }) => seeds.push(seed)).run(() => wantsMore(seeds.length))
  return seeds
}

test.each([
  ['runs its whole range although nothing is missing', () => false, [1, 2]],
  ['continues until nothing is missing', (count: number) => count < 3, [1, 2, 3]],
  ['gives up after three times its seeds', () => true, [1, 2, 3, 4, 5, 6]],
])('a multi-seed run %s', { timeout: 60_000 }, async (_what, wantsMore, seeds) => {
  expect(await seedsRun(wantsMore)).toEqual(seeds)
})
