import { readFileSync } from 'node:fs'
import type { FocusName } from '../focus.ts'

/** A piece of text that occurs once in a source file, and its replacement. */
export interface Edit {
  /** The path below `packages/`. */
  readonly file: string
  readonly find: string
  readonly replace: string
}

/** A test of a package that fails with a bug. */
export interface ScriptedTest {
  /** The path below `packages/`. */
  readonly file: string
  /** The title as the source has it. If it has `%s`, any case of the table may fail. */
  readonly title: string
}

/** Breaks a rule of the product by changing its source as it is loaded. The product itself knows nothing of it. */
export interface Mutation {
  /** The number of a real bug of another system, or null if the rule is this product's own. */
  readonly row: string | null
  /** A description of what the mutated code does wrong. */
  readonly rule: string
  readonly edits: readonly Edit[]
  /** The focus in which the simulator looks for the bug. */
  readonly focus?: FocusName
  /** A test that fails with the bug. Each bug needs one that fewer than one seed in 25 notices. */
  readonly test?: ScriptedTest
  /** True if no seed is known to notice the bug, so that the bank spends none on it unless `--seeds` says so. */
  readonly isBeyondSeeds?: true
}

/** Returns a function that makes edits of this file. */
export const at =
  (file: string) =>
  (find: string, replace: string): Edit => ({ file, find, replace })

/** Returns a function that names tests of this file. */
export const testIn =
  (file: string) =>
  (title: string): ScriptedTest => ({ file, title })

export const packagesUrl = new URL('../../../packages/', import.meta.url)

export function mutated(source: string, { file, find, replace }: Edit): string {
  const start = source.indexOf(find)
  if (start < 0) throw new Error(`packages/${file} does not contain: ${find}`)
  if (source.includes(find, start + 1))
    throw new Error(`packages/${file} contains more than once: ${find}`)
  return source.slice(0, start) + replace + source.slice(start + find.length)
}

/** Returns the text of each file that the mutation changes. Throws if an edit does not fit. */
export function mutatedSources({ edits }: Mutation): string[] {
  const sources = new Map<string, string>()
  for (const edit of edits) {
    const { file } = edit
    const source = sources.get(file) ?? readFileSync(new URL(file, packagesUrl), 'utf8')
    sources.set(file, mutated(source, edit))
  }
  return [...sources.values()]
}

/** A mutation needs this edit if it reads on the event loop by the way, which is not the bug that has to be noticed. */
export const mayReadOnLoop = at('log/src/testing/sim-disk.ts')("  'open',\n  'read',\n", '')
