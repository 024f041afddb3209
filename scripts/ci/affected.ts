/** Selects the jobs that a change can affect. */
import { posix } from 'node:path'
import { type Dependencies, isCode, isProduct } from './dependencies.ts'
import type { Changes } from './git.ts'
import { costOf, type Job } from './jobs.ts'
import { relevance } from './relevance.ts'
import {
  coveredByChecks,
  type Feature,
  features,
  infrastructure,
  readsNoPackageTests,
  tools,
} from './rules.ts'

export interface Selection {
  readonly jobs: readonly Job[]
  /** Lines that explain the selection. */
  readonly reasons: readonly string[]
}

/** The tests of a change to a feature may cost this much of the complete run. */
const featureShareMax = 0.1

/** Installing one of these takes longer than the tests of a feature. */
const slowTools = ['chromium', 'docker', 'wine']

/** These find nothing in Markdown, and take most of the time of the checks. */
const codeCheckers = new Set(['tsc', 'oxlint', 'knip'])

/** Checks examine the whole repository. The other commands run the simulator, and are tests. */
const isCheck = ({ program, file }: Job): boolean =>
  program !== null && file?.startsWith('test-cluster/') !== true

function needsCheck({ program }: Job, files: readonly string[]): boolean {
  if (program === 'actionlint') return files.some(file => /^(\.github|examples\/ci)\//.test(file))
  return !codeCheckers.has(program ?? '') || files.some(file => !file.endsWith('.md'))
}

const featureOf = (file: string): Feature | undefined =>
  features[/^packages\/([^/]+)\/(src\/|bin\/|package\.json)/.exec(file)?.[1] ?? '']

/**
 * Code can compute the path of a data file or a script, so the code around such a file counts as
 * changed too. Returns null if nothing is known about the file.
 */
function dependentsOf(file: string, graph: Dependencies): Set<string> | null {
  const [manifestFolder] = /^packages\/[^/]+(?=\/package\.json$)/.exec(file) ?? []
  if (manifestFolder !== undefined)
    return graph.dependentsOf([file, ...graph.filesIn(manifestFolder).filter(isCode)])
  const direct = graph.dependentsOf([file])
  if (/^packages\/.*\.test\.ts$/.test(file))
    return new Set([...direct].filter(each => !readsNoPackageTests.test(each)))
  if (coveredByChecks.test(file) || file.endsWith('.test.ts')) return direct
  if (!/^(packages|test-cluster|test-support|examples|scripts)\//.test(file))
    return direct.size > 1 ? direct : null
  if (isCode(file) && graph.isLoaded(file)) return direct
  for (let folder = posix.dirname(file); folder.includes('/'); folder = posix.dirname(folder)) {
    const code = graph
      .filesIn(folder)
      .filter(each => each !== file && isCode(each) && isProduct(each) === isProduct(file))
    if (code.length > 0) return graph.dependentsOf([file, ...code])
  }
  return isCode(file) || direct.size > 1 ? direct : null
}

/** Helpers outside the test's folder serve many tests, so they say little about this one. */
function localTextOf({ file }: Job, graph: Dependencies): string {
  const folder = `${posix.dirname(file ?? '')}/`
  const local = graph.testCodeOf(file ?? '').filter(each => each.startsWith(folder))
  return local.map(each => graph.textOf(each)).join('\n')
}

/** Returns the most relevant candidates, relative to their cost, that fit the budget. */
function mostRelevant(
  candidates: readonly Job[],
  scores: readonly number[],
  budget: number,
  graph: Dependencies,
) {
  const ranked = candidates
    .map((job, at) => ({ job, value: (scores[at] ?? 0) / Math.sqrt(job.cost) }))
    .filter(({ job }) => !toolsFor([job], graph).some(tool => slowTools.includes(tool)))
    .toSorted((a, b) => b.value - a.value)
  const chosen: Job[] = []
  for (const { job } of ranked) if (costOf(chosen) + job.cost <= budget) chosen.push(job)
  return chosen
}

export function selectAffected(
  all: readonly Job[],
  graph: Dependencies,
  changes: Changes,
): Selection {
  const { files } = changes
  const tests = all.filter(job => !isCheck(job))
  const selected = new Set(all.filter(job => isCheck(job) && needsCheck(job, files)))
  const ofFeatures = new Set<Job>()
  const users = new Set<Job>()
  const reasons: string[] = []
  for (const file of files) {
    if (infrastructure.test(file))
      return { jobs: all, reasons: [`${file} can affect every test, so everything runs`] }
    const dependents = dependentsOf(file, graph)
    if (dependents === null)
      return { jobs: all, reasons: [`no rule covers ${file}, so everything runs`] }
    const affected = tests.filter(job => dependents.has(job.file ?? ''))
    const feature = featureOf(file)
    const required = feature ? tests.filter(job => feature.tests.test(job.file ?? '')) : affected
    for (const job of required) selected.add(job)
    reasons.push(
      `${file}: ${required.length} tests ${feature ? 'cover its feature' : 'depend on it'}`,
    )
    if (feature === undefined) continue
    for (const job of required) ofFeatures.add(job)
    for (const job of affected)
      if (!users.has(job) && feature.usage.test(localTextOf(job, graph))) users.add(job)
  }
  const candidates = [...users].filter(job => !selected.has(job))
  if (candidates.length > 0) {
    const paths = files.filter(file => featureOf(file) !== undefined)
    const texts = candidates.map(({ file }) => ({
      path: file ?? '',
      text: graph.textOf(file ?? ''),
    }))
    const scores = relevance({ paths, lines: paths.map(changes.linesOf).join('\n') }, texts)
    const budget = featureShareMax * costOf(all) - costOf([...ofFeatures])
    const chosen = mostRelevant(candidates, scores, budget, graph)
    for (const job of chosen) selected.add(job)
    reasons.push(
      `${candidates.length} other tests may use the feature: the ${chosen.length} closest to the ` +
        `diff run, and ${candidates.length - chosen.length} are left to the complete run`,
    )
  }
  return { jobs: all.filter(job => selected.has(job)), reasons }
}

/** The first tier needs no tools. */
export function toolsFor(jobs: readonly Job[], graph: Dependencies): string[] {
  const tests = jobs.filter(({ tier, program }) => tier === 'ci' && program === null)
  const code = [...new Set(tests.flatMap(({ file }) => graph.testCodeOf(file ?? '')))]
  const needed = Object.entries(tools)
    .filter(([, pattern]) => code.some(file => pattern.test(graph.textOf(file))))
    .map(([name]) => name)
  return jobs.some(({ program }) => program === 'actionlint') ? [...needed, 'actionlint'] : needed
}
