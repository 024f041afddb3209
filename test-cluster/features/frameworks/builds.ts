/** Builds an application with one version of its framework, in a cache outside the repository. */
import { createHash } from 'node:crypto'
import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { smallJvm } from '../../support/apache-programs.ts'
import { cachedDirectory } from '../../support/cached-directory.ts'
import { copyJars, hasJava } from '../../support/java.ts'
import { installed, runOk } from '../../support/run.ts'
import type { Framework, Language } from './frameworks.ts'

const cacheHome = process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache')
const timeoutMs = 600_000
const hint = 'the frameworks of that language are not tested'
const pythonHint = 'the Python frameworks need python3.11'
/**
 * Arguments of `env`. The releases with known bugs depend on libraries that have no wheels for the
 * project's Python version. The variable makes pyenv ignore `.python-version`.
 */
const python311 = ['PYENV_VERSION=3.11', 'python3.11']

interface Toolchain {
  readonly isInstalled: () => boolean
  /** Prints what else a cached build depends on. */
  readonly identify?: readonly [string, ...string[]]
  /** `cwd` has a copy of the source. It is renamed afterwards. */
  readonly build: (cwd: string, version: string, packages: readonly string[]) => Promise<unknown>
  readonly runtime: readonly string[]
}

const toolchains: Record<Language, Toolchain> = {
  Java: {
    isInstalled: () => hasJava() && installed('javac', ['-version'], hint),
    async build(cwd, version) {
      await copyJars(join(cwd, 'pom.xml'), join(cwd, 'lib'), { 'framework.version': version })
      const sources = readdirSync(cwd).filter(name => name.endsWith('.java'))
      if (sources.length === 0) return
      const options = ['--release', '25', '-proc:none', '-cp', 'lib/*', '-d', 'classes']
      await runOk('javac', [...options, ...sources], { cwd, timeoutMs })
    },
    runtime: ['java', ...smallJvm.split(' '), '-cp', 'classes:lib/*'],
  },
  Python: {
    isInstalled: () => installed('env', [...python311, '-m', 'venv', '--help'], pythonHint),
    identify: ['env', ...python311, '-c', 'import sys; print(sys.prefix, sys.version)'],
    async build(cwd, _version, packages) {
      await runOk('env', [...python311, '-m', 'venv', 'venv'], { cwd, timeoutMs })
      const install = ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check']
      await runOk(join(cwd, 'venv/bin/python'), [...install, ...packages], { timeoutMs })
    },
    runtime: ['venv/bin/python'],
  },
  JavaScript: {
    isInstalled: () => installed('npm', ['--version'], hint),
    build(cwd, _version, packages) {
      const options = ['--prefix', '.', '--ignore-scripts', '--no-audit', '--no-fund']
      return runOk('npm', ['install', ...options, ...packages], { cwd, timeoutMs })
    },
    runtime: [process.execPath],
  },
  Go: {
    isInstalled: () => installed('go', ['version'], hint),
    async build(cwd, _version, packages) {
      await runOk('go', ['mod', 'init', 'application'], { cwd })
      await runOk('go', ['get', ...packages], { cwd, timeoutMs })
      await runOk('go', ['build', '-mod=mod'], { cwd, timeoutMs })
    },
    runtime: ['./application'],
  },
}

export const hasToolchain = (language: Language): boolean => toolchains[language].isInstalled()

/** Returns the application's command, and the directory in which it must run. */
export async function buildApplication(
  framework: Framework,
  version: string,
): Promise<{ cwd: string; command: readonly string[] }> {
  const { identify, build, runtime } = toolchains[framework.language]
  const source = join(import.meta.dirname, framework.folder)
  const packages = framework.packages?.(version) ?? []
  const key = createHash('sha256').update(JSON.stringify([packages, runtime]))
  if (identify) key.update((await runOk(identify[0], identify.slice(1))).stdout)
  for (const file of readdirSync(source).toSorted())
    key.update(file).update(readFileSync(join(source, file)))

  const name = `${framework.folder}-${version}-${key.digest('hex').slice(0, 16)}`
  const cwd = await cachedDirectory(join(cacheHome, 'trimaran/frameworks', name), async partial => {
    cpSync(source, partial, { recursive: true })
    await build(partial, version, packages)
  })
  return { cwd, command: [...runtime, ...framework.args] }
}
