/** Alternates simulator seeds and production runs until one fails. */
import { rmSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Prng } from '@trimaran/common'
import { run } from '../../support/run.ts'
import { type Profile, profiles } from './profiles.ts'

interface SoakOptions {
  readonly seed: number
  readonly durationMs: number
  readonly directory: string
  readonly seedsPerTurn: number
  readonly bug: string | null
  readonly print: (line: string) => void
  /** Returns the checks that failed. */
  readonly runProduction: (profile: Profile, seed: number, directory: string) => Promise<string[]>
}

interface Turn {
  readonly name: string
  /** Returns the failures, and leaves their evidence in the directory. */
  readonly run: (directory: string) => Promise<string[]>
}

/** The simulator's own timeout for one seed is three minutes. */
const seedTimeoutMs = 200_000

async function simulate(options: SoakOptions, from: number, directory: string): Promise<string[]> {
  const { seedsPerTurn, bug } = options
  const args = ['--seeds', String(seedsPerTurn), '--from', String(from)]
  if (bug !== null) args.push('--bug', bug)
  const main = join(import.meta.dirname, '../../simulation/sim/main.ts')
  // Timers overflow at 2^31 ms.
  const timeoutMs = Math.min(seedsPerTurn * seedTimeoutMs, 2 ** 31 - 1)
  const { code, stdout, stderr } = await run(process.execPath, [main, ...args], { timeoutMs })
  if (code === 0) return []
  writeFileSync(join(directory, 'output.txt'), stdout + stderr)
  return [(stdout + stderr).slice(-3000), `npm run sim -- ${args.join(' ')} exited with ${code}`]
}

function* turns(options: SoakOptions): Generator<Turn, never> {
  const random = new Prng(options.seed)
  let nextSimulatorSeed = random.between(1, 1_000_000_000)
  for (;;) {
    for (const profile of profiles) {
      const from = nextSimulatorSeed
      nextSimulatorSeed += options.seedsPerTurn
      yield { name: `sim-${from}`, run: directory => simulate(options, from, directory) }
      const seed = random.between(1, 1_000_000)
      yield {
        name: `${profile}-${seed}`,
        run: directory => options.runProduction(profile, seed, directory),
      }
    }
  }
}

/** Returns whether every turn passed. Only the files of a failed turn are kept. */
export async function soak(options: SoakOptions): Promise<boolean> {
  const { print } = options
  const endMs = performance.now() + options.durationMs
  print(`soak: seed ${options.seed}`)
  for (const turn of turns(options)) {
    const directory = join(options.directory, turn.name)
    rmSync(directory, { recursive: true, force: true })
    mkdirSync(directory, { recursive: true })
    const failures = await turn.run(directory)
    if (failures.length > 0) {
      print([...failures, `${turn.name} failed. Its files are in ${directory}.`].join('\n'))
      return false
    }
    rmSync(directory, { recursive: true })
    print(`${turn.name} passed`)
    if (performance.now() >= endMs) break
  }
  return true
}
