/** Checks repository rules that the linter does not cover. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { basename, dirname, join, posix } from 'node:path'
import ignore from 'ignore'
import { mayImport } from './layers.ts'
import { checkBufferOwnership } from './tidy-buffers.ts'
import { checkLinks } from './tidy-links.ts'
import { checkComments, checkReferences, checkWidth, type TidyFile } from './tidy-prose.ts'
import { checkIsSource } from './tidy-sources.ts'

const fileLinesMax = 600
/** A blob larger than this is data that belongs elsewhere. */
const fileBytesMax = 512 * 1024
const topLevel = new Set(
  'package.json package-lock.json pnpm-workspace.yaml pnpm-lock.yaml vitest.config.ts packages deploy docker-compose.yml docs examples fixtures scripts test-cluster test-support README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md LICENSE'.split(
    ' ',
  ),
)

/** Returns the repository's files, excluding ignored ones. */
export function listRepositoryFiles(root: string, hasGit = true): TidyFile[] {
  const listed = hasGit ? gitLists(root) : null
  return (listed ?? filesBelow(root))
    .filter(path => existsSync(join(root, path)))
    .map(path => ({ path, text: readFileSync(join(root, path), 'latin1') }))
}

/** Returns null on a machine without git, or in a copy without its history. */
function gitLists(root: string): string[] | null {
  try {
    const listed = execFileSync('git', ['ls-files', '-co', '--exclude-standard', '-z'], {
      cwd: root,
      encoding: 'utf8',
      stdio: 'pipe',
    })
    return listed.split('\0').filter(path => path !== '')
  } catch {
    return null
  }
}

/** Lists what git would. `isIgnoredAbove` holds the rules of the enclosing directories. */
function filesBelow(
  root: string,
  directory = '',
  isIgnoredAbove = (path: string): boolean => basename(path) === '.git',
): string[] {
  const file = join(root, directory, '.gitignore')
  const rules = ignore().add(existsSync(file) ? readFileSync(file, 'utf8') : '')
  const isIgnored = (path: string): boolean =>
    isIgnoredAbove(path) || rules.ignores(path.slice(directory.length))
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap(entry => {
    // A pattern that ends in a slash matches only a path that does.
    const path = directory + entry.name + (entry.isDirectory() ? '/' : '')
    if (isIgnored(path)) return []
    if (entry.isDirectory()) return filesBelow(root, path, isIgnored)
    return entry.isFile() ? [path] : []
  })
}

/** These files contain the forbidden patterns in order to detect or test them. */
const spellsOutRules = (path: string): boolean => /^scripts\/(test\/)?tidy/.test(path)

export function checkFile({ path, text }: TidyFile): string[] {
  const problems: string[] = []
  const top = path.split('/')[0] ?? ''
  if (!top.startsWith('.') && !topLevel.has(top))
    problems.push(`${path}: does not belong at the top level`)
  if (text.length > fileBytesMax && path !== 'pnpm-lock.yaml')
    problems.push(`${path}: ${text.length} bytes exceeds the limit of ${fileBytesMax}`)
  if (/\.(spec\.\w+|test\.(tsx|[cm]?js|mts))$/.test(path))
    problems.push(`${path}: no tier runs this file; rename it to NAME.test.ts`)
  if (/\.(tsx?|mjs|css|md)$/.test(path)) problems.push(...checkWidth({ path, text }))
  if (!/\.(tsx?|mjs|css)$/.test(path)) return problems
  const lines = text.split('\n').length
  if (lines > fileLinesMax) problems.push(`${path}: ${lines} lines, ${fileLinesMax} at most`)
  if (spellsOutRules(path)) return problems
  problems.push(...checkComments({ path, text }), ...checkTestImports({ path, text }))
  if (/\b(FIXME|TODO|XXX|HACK)\b/.test(text))
    problems.push(`${path}: unfinished work (TODO, FIXME, …)`)
  if (/@ts-(ignore|nocheck)\b/.test(text)) problems.push(`${path}: suppresses compiler errors`)
  if (/\b(it|test|describe)\.(only|skip|todo)[.(]/.test(text))
    problems.push(`${path}: a test that does not run`)
  if (/^packages\/[a-z-]+\/src\//.test(path) && /vi\.(mock|fn|spyOn)\(/.test(text))
    problems.push(`${path}: a mock in production code`)
  if (
    path.startsWith('packages/web/src/') &&
    /[iI]nnerHTML|outerHTML|insertAdjacentHTML/.test(text)
  )
    problems.push(`${path}: writes markup; users' text must become text nodes`)
  return problems
}

const workspaceOf = (path: string): string | undefined => /^(packages\/)?[^/]+/.exec(path)?.[0]

/** Test code is private to its package. Shared helpers are imported from test-support by name. */
function checkTestImports({ path, text }: TidyFile): string[] {
  return [...text.matchAll(/\b(?:from|import)\s*\(?\s*'(\.\.\/[^']+)'/g)]
    .map(([, specifier = '']) => posix.join(posix.dirname(path), specifier))
    .filter(target => /^((packages\/[^/]+|scripts)\/test|test-cluster|test-support)\//.test(target))
    .filter(target => workspaceOf(target) !== workspaceOf(path))
    .map(target => `${path}: imports ${target}; share helpers through @trimaran/test-support`)
}

function checkPackages(root: string): string[] {
  const problems: string[] = []
  for (const name of Object.keys(mayImport)) {
    const readme = join(root, 'packages', name, 'README.md')
    if (!existsSync(readme)) problems.push(`packages/${name}: no README.md`)
    else if (!/^## Invariants/m.test(readFileSync(readme, 'utf8')))
      problems.push(`packages/${name}/README.md: no "## Invariants"`)
  }
  return problems
}

/** Each handler file is named after its schema and starts with a header comment. */
function checkHandlers(root: string): string[] {
  const directory = join(root, 'packages/broker/src/api')
  const schemas = readdirSync(join(root, 'packages/protocol/src/apis'))
  const problems: string[] = []
  for (const file of readdirSync(directory)) {
    if (!/^\d\d-.*\.ts$/.test(file)) continue
    if (!schemas.includes(file))
      problems.push(`packages/broker/src/api/${file}: no schema of that name in protocol/src/apis`)
    if (!readFileSync(join(directory, file), 'utf8').trimStart().startsWith('/*')) {
      problems.push(`packages/broker/src/api/${file}: no header comment (versions, behavior, KIPs)`)
    }
  }
  return problems
}

function checkTestdata(files: readonly TidyFile[]): string[] {
  return files
    .filter(file => /\/testdata\/.*\.txt$/.test(file.path))
    .filter(file => {
      const testDirectory = dirname(dirname(file.path))
      return !files.some(
        other =>
          other.path.startsWith(testDirectory.replace(/\/test$/, '')) &&
          other.path.endsWith('.test.ts') &&
          (other.text.includes(basename(file.path)) || other.text.includes('testdata')),
      )
    })
    .map(file => `${file.path}: no test uses it`)
}

const hasProse = (path: string): boolean => path !== 'pnpm-lock.yaml' && !spellsOutRules(path)

function tidyProblems(root: string): string[] {
  const files = listRepositoryFiles(root)
  return [
    ...files.flatMap(checkIsSource),
    ...files.flatMap(checkFile),
    ...files.flatMap(checkBufferOwnership),
    ...checkReferences(files.map(file => (hasProse(file.path) ? file : { ...file, text: '' }))),
    ...checkLinks(files),
    ...checkPackages(root),
    ...checkHandlers(root),
    ...checkTestdata(files),
  ]
}

if (import.meta.main) {
  const problems = tidyProblems(join(import.meta.dirname, '..'))
  for (const problem of problems) process.stdout.write(`✗ ${problem}\n`)
  process.exitCode = problems.length === 0 ? 0 : 1
}
