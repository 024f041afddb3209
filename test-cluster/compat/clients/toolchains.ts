/** Builds the programs of this folder with whatever of Go, Python and Java is there. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { copyJars, javaArguments } from '../../support/java.ts'
import { installed, runOk } from '../../support/run.ts'

/** One client: a command that takes bootstrap servers and a prefix for its topics. */
export interface Program {
  readonly id: string
  readonly command: string
  readonly args: readonly string[]
}

interface Toolchain {
  /** Commands that must succeed here, each with its arguments. */
  readonly needs: readonly (readonly [string, ...string[]])[]
  readonly build: (directory: string) => Promise<readonly Program[]>
}

const own = import.meta.dirname
const buildTimeoutMs = 600_000
const goClients = ['franz-go', 'kafka-go', 'sarama']
const javaVersions = ['2.8.2', '3.9.1', '4.3.1']

const toolchains: readonly Toolchain[] = [
  {
    needs: [['go', 'version']],
    build: async directory => {
      const cwd = join(own, 'go')
      const folders = goClients.map(name => `./${name}`)
      await runOk('go', ['build', '-o', directory, ...folders], { cwd, timeoutMs: buildTimeoutMs })
      return goClients.map(name => ({
        id: name,
        command: join(directory, name),
        args: [],
      }))
    },
  },
  {
    needs: [['python3', '-m', 'venv', '--help']],
    build: async directory => {
      const python = join(directory, 'bin', 'python')
      const install = ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check']
      const requirements = join(own, 'python', 'requirements.txt')
      await runOk('python3', ['-m', 'venv', directory])
      await runOk(python, [...install, '-r', requirements], { timeoutMs: buildTimeoutMs })
      return ['confluent', 'kafka_python'].map(name => ({
        id: name.replace('_', '-'),
        command: python,
        args: ['-B', join(own, 'python', `${name}.py`)],
      }))
    },
  },
  {
    needs: [
      ['java', '-version'],
      ['mvn', '--version'],
    ],
    build: async directory => {
      const programs: Program[] = []
      for (const version of javaVersions) {
        const jars = join(directory, version)
        await copyJars(join(own, 'java', 'pom.xml'), jars, { 'kafka.version': version })
        programs.push({
          id: `java-${version}`,
          command: 'java',
          args: javaArguments(jars, join(own, 'java', 'Client.java')),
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

const there = toolchains.filter(isComplete)
export const anyToolchain = there.length > 0

export interface Built {
  readonly programs: readonly Program[]
  /** False means that some clients are missing here. */
  readonly isWhole: boolean
}

export async function buildPrograms(directory: string): Promise<Built> {
  const programs: Program[] = []
  let isWhole = there.length === toolchains.length
  for (const [at, toolchain] of there.entries()) {
    const folder = join(directory, String(at))
    mkdirSync(folder)
    try {
      programs.push(...(await toolchain.build(folder)))
    } catch (error) {
      // A laptop without access to the registries cannot build them. In CI that is a failure.
      if (process.env['CI'] === 'true') throw error
      isWhole = false
      process.stdout.write(`skipped: clients that cannot be built: ${(error as Error).message}\n`)
    }
  }
  return { programs, isWhole }
}
