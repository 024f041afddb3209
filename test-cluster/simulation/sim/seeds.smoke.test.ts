import { expect, onTestFinished, test } from 'vitest'
import { reproduceCommand } from './report.ts'
import { bestSeedFor, planSeed } from './seed-selection.ts'
import { SimulatorProcess } from './simulator-process.ts'
import { faultKinds } from './swarm.ts'

const settings = { nodes: 3, seconds: 5 }
const candidateCount = 2000
/** About nine seeds suffice. The rest are a margin, since code changes alter what seeds do. */
const seedsMax = 25
const requiredKinds = ['kill', 'cut-power']
/** The rarest kinds would each need several more seeds. */
const missingKindsMax = 2

test(
  'simulated clusters satisfy every invariant under nearly every kind of fault',
  { timeout: 600_000 },
  async () => {
    const simulator = new SimulatorProcess(null)
    onTestFinished(() => simulator[Symbol.dispose]())
    let candidates = Array.from({ length: candidateCount }, (_, at) =>
      planSeed({ seed: at + 1, ...settings }),
    ).filter(({ isCostly }) => !isCostly)
    let missing = faultKinds
    const isCovered = () =>
      missing.length <= missingKindsMax && !missing.some(kind => requiredKinds.includes(kind))
    const seeds = []
    while (!isCovered() && seeds.length < seedsMax) {
      const { seed } = bestSeedFor(missing, candidates)
      seeds.push(seed)
      candidates = candidates.filter(each => each.seed !== seed)
      const { failure, faults } = await simulator.run({ seed, ...settings })
      expect(failure, `To reproduce, run ${reproduceCommand(seed, settings, null)}`).toBeNull()
      missing = missing.filter(kind => faults[kind] === 0)
    }
    const result = `Seeds ${seeds.join(', ')} fired every fault kind except: ${missing.join(', ')}.`
    const advice = 'Check that swarm.ts plans those kinds, and that the fault budget allows them.'
    expect(isCovered(), `${result} ${advice}`).toBe(true)
    console.log(result)
  },
)
