import { readFileSync } from 'node:fs'

/** A piece of text that occurs once in a source file, and its replacement. */
export interface Edit {
  /** The path below `packages/`. */
  readonly file: string
  readonly find: string
  readonly replace: string
}

/** Breaks a rule of the product by changing its source as it is loaded. The product itself knows nothing of it. */
export interface Mutation {
  /** The number of a real bug of another system, or null if the rule is this product's own. */
  readonly row: string | null
  /** A description of what the mutated code does wrong. */
  readonly rule: string
  readonly edits: readonly Edit[]
}

/** Returns a function that makes edits of this file. */
export const at =
  (file: string) =>
  (find: string, replace: string): Edit => ({ file, find, replace })

export const packagesUrl = new URL('../../../packages/', import.meta.url)

export function mutated(source: string, { file, find, replace }: Edit): string {
  const start = source.indexOf(find)
  if (start < 0) throw new Error(`packages/${file} does not contain: ${find}`)
  if (source.includes(find, start + 1))
    throw new Error(`packages/${file} contains more than once: ${find}`)
  return source.slice(0, start) + replace + source.slice(start + find.length)
}

/** Throws if an edit does not fit the sources. */
export function checkFits({ edits }: Mutation): void {
  const sources = new Map<string, string>()
  for (const edit of edits) {
    const { file } = edit
    const source = sources.get(file) ?? readFileSync(new URL(file, packagesUrl), 'utf8')
    sources.set(file, mutated(source, edit))
  }
}

/** A mutation needs this edit if it reads on the event loop by the way, which is not the bug that has to be noticed. */
export const mayReadOnLoop = at('log/src/testing/sim-disk.ts')("  'open',\n  'read',\n", '')
