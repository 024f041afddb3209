import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseScenario } from './shrink.ts'
import { Simulation } from './simulation.ts'

/** Scenarios written by `--shrink`. Each reproduces a bug that has been fixed. */
const regressionsUrl = new URL('regressions/', import.meta.url)

test.for(readdirSync(regressionsUrl))('nothing fails in %s', async name => {
  const scenario = parseScenario(readFileSync(new URL(name, regressionsUrl), 'utf8'))
  // A scenario that must fail would need a new seed after every code change.
  expect(scenario.bug).toBeNull()
  const { failure } = await new Simulation(scenario).run()
  expect(failure).toBeNull()
})
