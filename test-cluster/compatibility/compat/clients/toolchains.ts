/** Builds the programs of this folder with whatever of Go, Python and Java is there. */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { apacheVersions, copyJars, javaArguments } from '../../../support/java.ts'
import { installed, runOk } from '../../../support/run.ts'
import { isCiTier } from '../../../support/tier.ts'
import { buildGoPrograms } from './go-programs.ts'

/** One client: a command whose next argument is the bootstrap servers. */
export interface Program {
  readonly id: string
  readonly command: string
  readonly args: readonly string[]
}

interface Toolchain {
  /** Commands that must succeed here, each with its arguments. */
  readonly needs: readonly (readonly [string, ...string[]])[]
  readonly build: (directory: string, suite: Suite) => Promise<readonly Program[]>
}

const sourceDirectory = import.meta.dirname
const buildTimeoutMs = 600_000

/**
 * The programs of each test: folders of Go and files of Python by the id of their client, and
 * releases of Java.
 */
const suites = {
  steps: {
    // A bare machine compiles each client of Go for half a minute, so CI has one.
    go: { 'franz-go': 'franz-go', ...(!isCiTier && { 'kafka-go': 'kafka-go', sarama: 'sarama' }) },
    python: { confluent: 'confluent', 'kafka-python': 'kafka_python' },
    java: apacheVersions,
  },
  transactions: {
    go: { 'franz-go': 'transactions' },
    python: { confluent: 'transactions' },
    java: [],
  },
  groups: {
    go: { 'franz-go': 'group-member' },
    // To install a client of Python takes longer than the tests of groups may in CI.
    python: isCiTier ? {} : { confluent: 'group_member' },
    java: [],
  },
  batches: {
    go: { 'franz-go': 'batches', 'kafka-go': 'batches', sarama: 'batches' },
    python: { confluent: 'batches', 'kafka-python': 'batches' },
    java: apacheVersions,
  },
  production: { go: { 'franz-go': 'production' }, python: { librdkafka: 'production' }, java: [] },
}
type Suite = keyof typeof suites

/** Returns the interpreter of a virtual environment with the clients, which all tests share. */
export async function installPythonClients(): Promise<string> {
  const requirements = join(sourceDirectory, 'python', 'requirements.txt')
  const interpreter = await runOk('python3', ['-c', 'import sys; print(sys.prefix, sys.version)'])
  const key = createHash('sha256').update(interpreter.stdout).update(readFileSync(requirements))
  const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'trimaran')
  const environment = join(cache, `python-${key.digest('hex').slice(0, 16)}`)
  const python = join(environment, 'bin', 'python')
  if (existsSync(environment)) return python
  mkdirSync(cache, { recursive: true })
  // The rename keeps other test files from using an incomplete installation.
  const partial = mkdtempSync(`${environment}-partial-`)
  try {
    await runOk('python3', ['-m', 'venv', partial])
    const install = ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check']
    await runOk(join(partial, 'bin', 'python'), [...install, '-r', requirements], {
      timeoutMs: buildTimeoutMs,
    })
    if (!existsSync(environment)) renameSync(partial, environment)
  } finally {
    rmSync(partial, { recursive: true, force: true })
  }
  return python
}

const toolchains: readonly Toolchain[] = [
  {
    needs: [['go', 'version']],
    build: async (directory, suite) => {
      await buildGoPrograms(directory, [...new Set(Object.values(suites[suite].go))])
      return Object.entries(suites[suite].go).map(([id, name]) => ({
        id,
        command: join(directory, name),
        args: [],
      }))
    },
  },
  {
    needs: [['python3', '-m', 'venv', '--help']],
    build: async (_directory, suite) => {
      if (Object.keys(suites[suite].python).length === 0) return []
      const python = await installPythonClients()
      return Object.entries(suites[suite].python).map(([id, name]) => ({
        id,
        command: python,
        args: ['-B', join(sourceDirectory, 'python', `${name}.py`)],
      }))
    },
  },
  {
    needs: [
      ['java', '-version'],
      ['mvn', '--version'],
    ],
    build: async (directory, suite) => {
      const source = suite === 'batches' ? 'Batches.java' : 'Client.java'
      const programs: Program[] = []
      for (const version of suites[suite].java) {
        const jars = join(directory, version)
        await copyJars(join(sourceDirectory, 'java', 'pom.xml'), jars, { 'kafka.version': version })
        programs.push({
          id: `java-${version}`,
          command: 'java',
          args: javaArguments(jars, join(sourceDirectory, 'java', source)),
        })
      }
      return programs
    },
  },
]

const isComplete = ({ needs }: Toolchain): boolean =>
  needs.every(([command, ...args]) =>
    installed(command, args, 'clients that are written for it do not run'),
  )

const available = toolchains.filter(isComplete)
export const anyToolchain = available.length > 0

export interface Built {
  readonly programs: readonly Program[]
  /** False means that some clients are missing here. */
  readonly isWhole: boolean
}

export async function buildPrograms(directory: string, suite: Suite): Promise<Built> {
  const programs: Program[] = []
  let isWhole = available.length === toolchains.length
  if (!isWhole && process.env['CI'] === 'true')
    throw new Error('CI tests the clients of every language. Install Go, Python, Java and Maven.')
  for (const [at, toolchain] of available.entries()) {
    const folder = join(directory, String(at))
    mkdirSync(folder)
    try {
      programs.push(...(await toolchain.build(folder, suite)))
    } catch (error) {
      // A laptop without access to the registries cannot build them. In CI that is a failure.
      if (process.env['CI'] === 'true') throw error
      isWhole = false
      process.stdout.write(`skipped: clients that cannot be built: ${(error as Error).message}\n`)
    }
  }
  return { programs, isWhole }
}
