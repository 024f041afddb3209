import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { noticedBy, readBank } from './bank/bank.ts'
import { parseScenario, shrink } from './shrink.ts'
import { Simulation } from './simulation.ts'
import { SimulatorProcess } from './simulator-process.ts'

/** `--shrink` wrote these scenarios. Those of the bank must fail with their bug; those of fixed bugs must pass. */
const regressionsUrl = new URL('regressions/', import.meta.url)

describe.each(readdirSync(regressionsUrl))('%s', name => {
  const scenario = parseScenario(readFileSync(new URL(name, regressionsUrl), 'utf8'))
  const { bug, noticedBy: promise } = scenario

  test('without a bug nothing fails', async () => {
    const { failure } = await new Simulation(scenario).run()
    expect(failure).toBeNull()
  })

  if (bug === null) return
  test('with its bug it fails', async () => {
    using simulator = new SimulatorProcess(bug)
    const { failure } = await simulator.run(scenario)
    expect(failure && noticedBy(failure)).toBe(promise)
  })
})

test('failing seeds are made small, and stay the same failure', { timeout: 180_000 }, async () => {
  const from = { nodes: 3, seconds: 6, bug: 'committedIsr' } as const
  using simulator = new SimulatorProcess(from.bug)
  const runsMax = 12
  // A plan of a handful of decisions does not get much smaller.
  const decisionsMin = 4
  // So few runs do not make every plan smaller.
  let triesLeft = 3
  const first = readBank().findings.find(({ bug }) => bug === from.bug)?.seeds ?? 1
  for (let seed = first; seed < first + 100; seed++) {
    const { failure, plan } = await simulator.run({ ...from, seed })
    if (failure === null || plan.length < decisionsMin) continue
    const scenario = await shrink({ ...from, seed }, () => {}, runsMax)
    expect(scenario?.noticedBy).toBe(noticedBy(failure))
    const again = await simulator.run(parseScenario(JSON.stringify(scenario)))
    expect(again.failure && noticedBy(again.failure)).toBe(scenario?.noticedBy)
    if ((scenario?.plan.length ?? Infinity) < plan.length) return
    if (--triesLeft === 0) break
  }
  expect.unreachable('no seed fails, or none of those that do became smaller')
})
