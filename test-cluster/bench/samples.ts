/** Saves a run's samples to a file, so that completed measurements need not be repeated. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { UsageError } from './arguments.ts'
import type { Conditions } from './conditions.ts'
import { labelOf } from './figures.ts'
import type { Outcome, Results } from './report.ts'

/** The result of one attempt at a measurement. It may have both figures and errors. */
export interface Attempt {
  readonly name: string
  readonly outcome: Outcome | null
  readonly errors: readonly string[]
}

/** Writes the file atomically. */
export function writeAtomically(path: string, text: string): void {
  writeFileSync(`${path}.tmp`, text)
  renameSync(`${path}.tmp`, path)
}

export function saveSamples(path: string, results: Results): void {
  writeAtomically(path, `${JSON.stringify(results, null, 2)}\n`)
}

/** Renames the previous run's samples to PATH.old. */
export function rotateSamples(path: string): void {
  if (existsSync(path)) renameSync(path, `${path}.old`)
}

export function readSamples(path: string): Results {
  let read: Partial<Results> | null
  try {
    read = JSON.parse(readFileSync(path, 'utf8')) as Partial<Results> | null
  } catch (error) {
    throw new UsageError(`${path} cannot be read: ${(error as Error).message}`, { cause: error })
  }
  const { conditions, outcomes, failures } = read ?? {}
  if (conditions === undefined || outcomes === undefined || failures === undefined)
    throw new UsageError(`${path} is not a valid samples file.`)
  return { conditions, outcomes, failures }
}

/**
 * Throws if the saved samples are from different sources, another machine or another comparison.
 */
export function assertSameRun(saved: Conditions, now: Conditions, hasBeside: boolean): void {
  for (const key of ['commit', 'node', 'cpu', 'cores'] as const) {
    if (saved[key] === now[key]) continue
    throw new UsageError(
      `The saved samples have ${key} ${saved[key]}, but this run has ${now[key]}. ` +
        'Results from different conditions cannot be combined.',
    )
  }
  if (saved.release !== now.release)
    throw new UsageError(
      `The saved samples were taken ${saved.release === undefined ? 'without --release' : `with --release ${saved.release}`}; use the same options with --again.`,
    )
  if ((saved.beside !== undefined) !== hasBeside)
    throw new UsageError(
      `The saved samples were taken ${hasBeside ? 'without' : 'with'} --beside; use the same options with --again.`,
    )
}

/**
 * Returns the results with this attempt. Its figures replace those of the same name, and all others
 * stay.
 */
export function withAttempt(results: Results, { name, outcome, errors }: Attempt): Results {
  const failures = [
    ...results.failures.filter(failure => failure.name !== name),
    ...errors.map(error => ({ name, error })),
  ]
  if (outcome === null) return { ...results, failures }
  const at = results.outcomes.findIndex(each => each.name === name)
  const before = results.outcomes[at]
  if (before === undefined)
    return { ...results, outcomes: [...results.outcomes, outcome], failures }
  const byLabel = new Map([...before.figures, ...outcome.figures].map(one => [labelOf(one), one]))
  const outcomes = results.outcomes.with(at, { ...outcome, figures: [...byLabel.values()] })
  return { ...results, outcomes, failures }
}
