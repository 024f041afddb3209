/**
 * Assigns every test file to one of three vitest projects by its folder and suffix. CONTRIBUTING.md
 * explains the suffixes.
 */
import { globSync } from 'node:fs'
import { join, sep } from 'node:path'

export const root = join(import.meta.dirname, '../..')

export type Project = 'fast' | 'ci' | 'extended'

export interface Patterns {
  readonly include: string[]
  readonly exclude?: string[]
}

const unitFolders = '{packages/*/test,scripts/test}'
const clusterFolders = '{examples,test-cluster}'
const allFolders = '{packages/*/test,scripts/test,examples,test-cluster}'
const smoke = `${clusterFolders}/**/*.smoke.test.ts`
const ci = `${unitFolders}/**/*.{ci,heavy,serial}.test.ts`
const extended = [`${allFolders}/**/*.extended.test.ts`, `${allFolders}/**/extended/**/*.test.ts`]
const scaled = `${allFolders}/**/*.scaled.test.ts`

/**
 * Scaled files have a reduced size in the ci tier and their full size elsewhere. They belong to one
 * project at a time, so that `vitest FILE` does not run them twice.
 */
export function projectPatterns(isCiTier: boolean): Record<Project, Required<Patterns>> {
  const [reduced, full] = isCiTier ? [[scaled], []] : [[], [scaled]]
  return {
    fast: { include: [`${unitFolders}/**/*.test.ts`, smoke], exclude: [ci, scaled, ...extended] },
    ci: {
      include: [`${clusterFolders}/**/*.test.ts`, ci, ...reduced],
      exclude: [smoke, ...extended, ...full],
    },
    extended: { include: [...extended, ...full], exclude: [] },
  }
}

/** Returns sorted paths relative to the root, with forward slashes on every platform. */
export function listTestFiles({ include, exclude = [] }: Patterns): string[] {
  const excluded = new Set(exclude.flatMap(findTestFiles))
  return [...new Set(include.flatMap(findTestFiles))].filter(file => !excluded.has(file)).toSorted()
}

const filesByPattern = new Map<string, string[]>()

function findTestFiles(pattern: string): string[] {
  const files =
    filesByPattern.get(pattern) ??
    globSync(pattern, { cwd: root, exclude: path => /(node_modules|generated)$/.test(path) })
      .filter(file => file.endsWith('.test.ts'))
      .map(file => file.replaceAll(sep, '/'))
  filesByPattern.set(pattern, files)
  return files
}

export const listProjectFiles = (project: Project): string[] =>
  listTestFiles(projectPatterns(project === 'ci')[project])

/**
 * Names a JSON file with the `TestRun` of a stage. A list of files in the arguments could exceed
 * the command line limit of Windows.
 */
export const testRunVariable = 'TRIMARAN_TEST_RUN'

export interface TestRun {
  readonly project: Project
  readonly files: string[]
  readonly workers: number
  /** Those of the files that need no process of their own. */
  readonly shared: string[]
  /** Those of the other files that run with V8's default settings. */
  readonly untuned: string[]
}

/** If set, the files run in a random order, which this seed determines. */
export const shuffleVariable = 'TRIMARAN_SHUFFLE'
