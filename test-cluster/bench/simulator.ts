import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Measurement } from './measurement.ts'

const usualRounds = 1
const seedsPerRound = 20
/** A report is some kilobytes; a failing seed adds 200 lines of trace. */
const outputBytesMax = 16 * 1024 * 1024

/** Measures simulated time per CPU second, which limits how many seeds a nightly run covers. */
export const simulator: Measurement = {
  name: 'simulator',
  title:
    'three nodes under load and faults in the simulator: simulated time per real time and core',
  async measure(context) {
    const main = join(context.root, 'test-cluster/sim/main.ts')
    if (!existsSync(main)) throw new Error('test-cluster/sim/main.ts does not exist')
    const rounds = context.rounds(usualRounds)
    const samples: number[] = []
    for (let at = 1; at <= rounds; at++) {
      const speed = await simulate(main, 1 + (at - 1) * seedsPerRound)
      samples.push(speed)
      context.progress(`${at}/${rounds}: ${speed.toFixed(1)} simulated s per s`)
    }
    return {
      figures: [
        {
          name: 'simulated seconds per second: 3 nodes, load and faults',
          unit: 'simulated s per s',
          samples,
          must: [{ of: 'median', atLeast: 60 }],
        },
      ],
      settings:
        `A round runs ${seedsPerRound} seeds on one thread with all checkers. It includes V8's ` +
        `compilation time, so longer runs are faster.`,
    }
  },
}

/** Part of what the simulator prints with --json: simulated seconds per real second and core. */
interface SimulatorReport {
  readonly speedPerCore?: unknown
}

async function simulate(main: string, firstSeed: number): Promise<number> {
  const seeds = ['--from', String(firstSeed), '--seeds', String(seedsPerRound), '--workers', '1']
  const args = [main, '--json', ...seeds]
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    maxBuffer: outputBytesMax,
  })
  const { speedPerCore: speed } = JSON.parse(stdout) as SimulatorReport
  if (typeof speed !== 'number') throw new Error('the simulator report has no `speedPerCore`')
  return speed
}
