/** The page may weigh this much, gzipped. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'

const firstScreenBytesMax = 60_000
const allBytesMax = 160_000

export interface PageSizes {
  /** `index.html` and the files that it names. They hold the bar, the login and Overview. */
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
      `the console's first screen has ${firstScreen} bytes gzipped, ${firstScreenBytesMax} at most; load what it does not need with lazy()`,
    )
  if (all > allBytesMax)
    problems.push(`the console's page has ${all} bytes gzipped, ${allBytesMax} at most`)
  return problems
}
