import { readFileSync } from 'node:fs'
import type { FocusName } from '../focus.ts'

/** A piece of text that occurs once in a source file, and its replacement. */
export interface Edit {
  /** The path below `packages/`. */
  readonly file: string
  readonly find: string
  readonly replace: string
}

/** A package test that fails with the mutation. */
export interface ScriptedTest {
  /** The path below `packages/`. */
  readonly file: string
  /** The title exactly as in the source. If it contains `%s`, any of its cases may fail. */
  readonly title: string
}

/**
 * A bug that is injected by editing source text at load time, so production code needs no hooks.
 */
export interface Mutation {
  /** The ID of a real bug in another system, or null if the mutation is specific to Trimaran. */
  readonly row: string | null
  /** A description of what the mutated code does wrong. */
  readonly rule: string
  readonly edits: readonly Edit[]
  /** The focus that the simulator uses to search for the mutation. */
  readonly focus?: FocusName
  /** A test that fails with the mutation. Required if fewer than one seed in 25 detects it. */
  readonly test?: ScriptedTest
  /** True if almost no seed detects the mutation. No seeds run unless `--seeds` is given. */
  readonly isBeyondSeeds?: true
}

/** Returns a factory for edits to this file. */
export const at =
  (file: string) =>
  (find: string, replace: string): Edit => ({ file, find, replace })

/** Returns a factory for references to tests in this file. */
export const testIn =
  (file: string) =>
  (title: string): ScriptedTest => ({ file, title })

export const packagesUrl = new URL('../../../../packages/', import.meta.url)

export function mutated(source: string, { file, find, replace }: Edit): string {
  const start = source.indexOf(find)
  if (start < 0) throw new Error(`packages/${file} does not contain: ${find}`)
  if (source.includes(find, start + 1))
    throw new Error(`packages/${file} contains more than once: ${find}`)
  return source.slice(0, start) + replace + source.slice(start + find.length)
}

/** Returns the mutated text of each affected file. Throws if an edit does not apply. */
export function mutatedSources({ edits }: Mutation): string[] {
  const sources = new Map<string, string>()
  for (const edit of edits) {
    const { file } = edit
    const source = sources.get(file) ?? readFileSync(new URL(file, packagesUrl), 'utf8')
    sources.set(file, mutated(source, edit))
  }
  return [...sources.values()]
}

/**
 * Allows reads on the event loop, for mutations that would otherwise be detected only because they
 * cause such reads as a side effect.
 */
export const mayReadOnLoop = at('log/src/testing/sim-disk.ts')("  'open',\n  'read',\n", '')
