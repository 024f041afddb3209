/**
 * The approximate durations of the slow jobs, which balance the shards and limit `--changed`.
 * `node scripts/ci/durations.ts LOG` rewrites them from the output of a complete `.ci/run`.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { stages } from '../tiers/stages.ts'

const file = join(import.meta.dirname, 'durations.txt')
const listedSecondsMin = 8

/** Returns seconds by test file or stage. */
export function readDurations(): Map<string, number> {
  const rows = readFileSync(file, 'utf8').matchAll(/^(\S+) (\d+)$/gm)
  return new Map(Array.from(rows, ([, name = '', seconds]) => [name, Number(seconds)]))
}

export function durationsIn(log: string, kept: Iterable<[string, number]> = []): string {
  const text = stripVTControlCharacters(log)
  const seconds = new Map<string, number>()
  for (const [, name = '', ms] of text.matchAll(/^ [✓❯] .*? (\S+\.test\.ts) \(.*\) (\d+)ms/gm))
    seconds.set(name, Number(ms) / 1000)
  for (const [, name = '', min, s] of text.matchAll(/^[✓✗] (\S+) +(?:(\d+) min +)?([\d.]+) s$/gm))
    seconds.set(name, Number(min ?? 0) * 60 + Number(s))
  return [...new Map([...seconds, ...kept])]
    .filter(([, value]) => value >= listedSecondsMin)
    .map(([name, value]) => `${name} ${Math.round(value)}\n`)
    .toSorted()
    .join('')
}

if (import.meta.main) {
  const [log] = process.argv.slice(2)
  const text = log === undefined ? '' : readFileSync(log, 'utf8')
  if (durationsIn(text) === '')
    throw new Error('specify a file with the output of a complete .ci/run')
  // A complete run does not show how long a background stage takes on its own.
  const kept = [...readDurations()].filter(([name]) =>
    stages.some(stage => stage.name === name && 'isBackground' in stage),
  )
  writeFileSync(file, durationsIn(text, kept))
}
