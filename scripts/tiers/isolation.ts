/**
 * Loading the packages takes longer than most tests, so a worker runs many test files with the same
 * modules. This module finds the files that need a process of their own.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { root } from './projects.ts'

/**
 * Restoring these changes is not enough, because a module can keep what it saw: the timers at load
 * time, the platform, or the warnings that it has already emitted.
 */
const changesProcess = [
  /\b(useFakeTimers|setSystemTime|stubGlobal|globalThis)\b/,
  // Every command reads its bootstrap servers again.
  /\bstubEnv\b(?!\('TRIMARAN_BOOTSTRAP_SERVER')/,
  /\b(syncBuiltinESMExports|getBuiltinModule|registerHooks|setFlagsFromString)\b/,
  /\b(spyOn|defineProperty|assign)\(\s*(process(\.env|\.versions)?|performance|Date),(?! 'stdin')/,
  /\bprocess\.env(\.\w+|\[[^\]]+\]) *(\?\?)?=[^=]|\bdelete process\.env/,
  // leftovers.ts removes its listener after each file.
  /\bprocess\.(on|once|emit|chdir|umask|sete?[ug]id)\((?!'exit', stopLeftovers)|\bonce\(process,/,
  // This module registers hooks and a fixture for the whole worker.
  /['/](trimaran|testkit|src|runners)\/vitest(\.ts)?'/,
]

/** Earlier files would distort these measurements. */
const readsMemoryUsage = /\b(memoryUsage|getHeapStatistics|queryObjects)\b|\/proc\/self\//
const readsOtherUsage = /\b(cpuUsage|threadCpuUsage|getActiveResourcesInfo)\b/

const patterns = [...changesProcess, readsMemoryUsage, readsOtherUsage]

/** The packages and the scripts are the code under test, and restore what they change. */
const isProduct = (file: string): boolean =>
  /^(packages\/[^/]+\/src|scripts(?!\/test))\//.test(file)

const helperImport = /\b(?:from |import[ (])'(?:(\.[^']+\.ts)|@trimaran\/test-support\/([^']+))'/g

interface Source {
  readonly needsIsolation: boolean
  readonly measuresMemory: boolean
  readonly helpers: readonly string[]
}

const sources = new Map<string, Source>()

function readSource(path: string, directory: string): Source {
  const text = readFileSync(join(directory, path), 'utf8')
  const helpers = [...text.matchAll(helperImport)]
    .map(([, relative, name]) =>
      relative === undefined ? `test-support/src/${name}.ts` : posix.join(path, '..', relative),
    )
    // A test's sample programs can import files that do not exist.
    .filter(helper => !isProduct(helper) && existsSync(join(directory, helper)))
  return {
    needsIsolation: patterns.some(pattern => pattern.test(text)),
    measuresMemory: readsMemoryUsage.test(text),
    helpers,
  }
}

/** Returns true if the file, or any helper that it imports, has the property. */
function reaches(
  file: string,
  directory: string,
  property: keyof Omit<Source, 'helpers'>,
): boolean {
  const reached = new Set([file])
  for (const path of reached) {
    const key = join(directory, path)
    const source = sources.get(key) ?? readSource(path, directory)
    sources.set(key, source)
    if (source[property]) return true
    for (const helper of source.helpers) reached.add(helper)
  }
  return false
}

/** Returns true if the file changes or measures its process. */
export const needsIsolation = (file: string, directory = root): boolean =>
  reaches(file, directory, 'needsIsolation')

/** Returns true if the file's results could depend on the garbage collector's settings. */
export const measuresMemory = (file: string, directory = root): boolean =>
  reaches(file, directory, 'measuresMemory')
