import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseScenario } from './shrink.ts'
import { Simulation } from './simulation.ts'

/** `--shrink` wrote these scenarios. Each once showed a bug of the product, and must pass since its fix. */
const regressionsUrl = new URL('regressions/', import.meta.url)

test.for(readdirSync(regressionsUrl))('nothing fails in %s', async name => {
  const scenario = parseScenario(readFileSync(new URL(name, regressionsUrl), 'utf8'))
  // A scenario that has to fail would need a new seed after each change of the product.
  expect(scenario.bug).toBeNull()
  const { failure } = await new Simulation(scenario).run()
  expect(failure).toBeNull()
})
