/** Writes the results between the markers in the documentation pages. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { detailsMarkdown, headlineMarkdown, missingOf, readmeMarkdown } from './markdown.ts'
import type { Results } from './report.ts'
import { writeAtomically } from './samples.ts'

/** Each block is delimited by `<!-- MARKER:start -->` and `<!-- MARKER:end -->`. */
export const blocks = [
  { page: 'README.md', marker: 'bench', textOf: readmeMarkdown },
  { page: 'docs/reference/benchmarks.md', marker: 'bench', textOf: headlineMarkdown },
  { page: 'docs/reference/benchmarks.md', marker: 'bench-details', textOf: detailsMarkdown },
] as const

/** Replaces the text between the markers. Returns null if there are no markers. */
export function replaceBlock(text: string, block: string, marker = 'bench'): string | null {
  const start = `<!-- ${marker}:start -->`
  const from = text.indexOf(start)
  const to = text.indexOf(`<!-- ${marker}:end -->`, from + start.length)
  if (from < 0 || to < 0) return null
  return `${text.slice(0, from + start.length)}\n\n${block.trim()}\n\n${text.slice(to)}`
}

/**
 * Rewrites every block that is there, so that no figure of another run stays. Returns what is left
 * to do.
 */
export function writePages(root: string, results: Results): string[] {
  const problems: string[] = []
  for (const { page, marker, textOf } of blocks) {
    const path = join(root, page)
    const replaced = replaceBlock(readFileSync(path, 'utf8'), textOf(results), marker)
    if (replaced !== null) writeAtomically(path, replaced)
    else
      problems.push(
        `${page} has no <!-- ${marker}:start --> … <!-- ${marker}:end -->; add them and use --pages.`,
      )
  }
  const missing = missingOf(results)
  if (missing.length > 0)
    problems.push(`Some results are missing; add them with --readme --again ${missing.join()}.`)
  return problems
}
