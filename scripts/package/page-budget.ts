/** Enforces the size budget of the console's page, measured after gzip compression. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'

const firstScreenBytesMax = 60_000
const allBytesMax = 160_000

export interface PageSizes {
  /** `index.html` and the files it references: the navigation bar, login form and Overview. */
  readonly firstScreen: number
  readonly all: number
}

export function pageSizes(folder: string): PageSizes {
  const index = readFileSync(join(folder, 'index.html'), 'utf8')
  const sum = (names: readonly string[]): number =>
    names.reduce((bytes, name) => bytes + gzipSync(readFileSync(join(folder, name))).length, 0)
  const names = readdirSync(folder)
  return {
    firstScreen: sum(names.filter(name => name === 'index.html' || index.includes(name))),
    all: sum(names),
  }
}

export function budgetProblems({ firstScreen, all }: PageSizes): string[] {
  const problems: string[] = []
  if (firstScreen > firstScreenBytesMax)
    problems.push(
      `the console's first screen is ${firstScreen} bytes gzipped (limit ${firstScreenBytesMax}); defer other code with lazy()`,
    )
  if (all > allBytesMax)
    problems.push(`the console's page is ${all} bytes gzipped (limit ${allBytesMax})`)
  return problems
}
