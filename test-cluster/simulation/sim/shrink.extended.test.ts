import { expect, test } from 'vitest'
import { noticedBy } from './report.ts'
import { parseScenario, shrink } from './shrink.ts'
import { SimulatorProcess } from './simulator-process.ts'

test(
  'shrinking minimizes a failing seed and preserves its failure',
  { timeout: 180_000 },
  async () => {
    // Nearly every seed detects this mutation early, so no fixed seed is needed and runs are short.
    const from = { nodes: 3, seconds: 6, bug: 'B12' } as const
    using simulator = new SimulatorProcess(from.bug)
    const runsMax = 6
    // A plan of a handful of decisions does not get much smaller.
    const decisionsMin = 4
    // With so few runs, not every plan can be shrunk.
    let triesLeft = 5
    for (let seed = 1; seed <= 100; seed++) {
      const { failure, plan } = await simulator.run({ ...from, seed })
      if (failure === null || plan.length < decisionsMin) continue
      const scenario = await shrink({ ...from, seed }, () => {}, runsMax)
      expect(scenario?.noticedBy).toBe(noticedBy(failure))
      const again = await simulator.run(parseScenario(JSON.stringify(scenario)))
      expect(again.failure && noticedBy(again.failure)).toBe(scenario?.noticedBy)
      if ((scenario?.plan.length ?? Infinity) < plan.length) return
      if (--triesLeft === 0) break
    }
    expect.unreachable('no seed failed, or no failing seed could be shrunk')
  },
)
