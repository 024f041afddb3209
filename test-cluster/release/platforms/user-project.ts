/** A user's project with the built package installed, on an emulated platform. */
import { spawn, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { sendSignal } from '@trimaran/runtime/platform/process-control'
import manifest from '../../../package.json' with { type: 'json' }
import { allPids, procText } from '../../support/proc.ts'
import { isolatedEnvironment } from '../../support/run.ts'
import {
  driveC,
  nodeExe,
  prepareWine,
  runWineTool,
  windowsModules,
  wine,
  wineVariables,
} from './wine.ts'

const root = join(import.meta.dirname, '../../..')
const namePrefix = 'trimaran clüster (1) '
export const cli = 'node_modules/trimaran/generated/bin/trimaran'

export interface StartedProgram {
  /** The PID on the Linux host. */
  readonly pid: number
  readonly exitCode: Promise<number | null>
  output(): string
}

export class UserProject {
  readonly directory: string
  readonly #node: readonly [string, ...string[]]
  readonly #options: SpawnOptions
  #programCount = 0

  constructor(directory: string, node: readonly [string, ...string[]], options: SpawnOptions) {
    this.directory = directory
    this.#node = node
    this.#options = { ...options, cwd: directory, env: { ...options.env, TEST_PROJECT: directory } }
    fs.cpSync(join(import.meta.dirname, 'project'), directory, { recursive: true })
    for (const name of ['generated', 'package.json'])
      fs.cpSync(join(root, name), this.path('node_modules/trimaran', name), { recursive: true })
  }

  path(...names: readonly string[]): string {
    return join(this.directory, ...names)
  }

  /** Starts Node.js. Its output goes to a file, because node.exe cannot write to a Unix pipe. */
  start(...args: readonly string[]): StartedProgram {
    const file = this.path(`output-${++this.#programCount}.txt`)
    const output = fs.openSync(file, 'a')
    const [program, ...before] = this.#node
    const child = spawn(program, [...before, ...args], {
      ...this.#options,
      stdio: ['ignore', output, output],
    })
    fs.closeSync(output)
    if (child.pid === undefined) throw new Error(`${program} cannot be started`)
    return {
      pid: child.pid,
      exitCode: once(child, 'exit').then(() => child.exitCode),
      output: () => fs.readFileSync(file, 'utf8'),
    }
  }

  /** Resolves with the output, or rejects with it if the program fails. */
  async node(...args: readonly string[]): Promise<string> {
    const program = this.start(...args)
    const code = await program.exitCode
    if (code === 0) return program.output()
    throw new Error(`${args.join(' ')} exited with ${code}:\n${program.output()}`)
  }

  trimaran(command: string): Promise<string> {
    return this.node(cli, ...command.split(' '))
  }

  /** Runs a command in the platform's shell. */
  shell(command: string): Promise<string> {
    return this.node('-e', "child_process.execSync(process.argv[1], { stdio: 'inherit' })", command)
  }

  /** The host's PIDs of the Node.js processes that this project has started, even detached ones. */
  pids(): number[] {
    return allPids().filter(
      pid =>
        /^[^\0]*node(\.exe)?\0/.test(procText(`${pid}/cmdline`)) &&
        // Without CAP_SYS_PTRACE, even root cannot read the environment of another user's process.
        ['cmdline', 'environ'].some(name =>
          procText(`${pid}/${name}`).includes(basename(this.directory)),
        ),
    )
  }

  killAll(): void {
    for (const pid of this.pids()) sendSignal(pid, 'SIGKILL')
  }

  remove(): void {
    fs.rmSync(this.directory, { recursive: true, maxRetries: 5 })
  }
}

export function projectUnderWine(): UserProject {
  prepareWine()
  // Wine lacks the boot counter that Windows keeps here.
  const key = String.raw`HKLM\SYSTEM\CurrentControlSet\Control\Session Manager\Memory Management\PrefetchParameters`
  runWineTool('reg', 'add', key, '/v', 'BootId', '/t', 'REG_DWORD', '/d', '7', '/f')
  // The project resolves its dependencies from the parent directory.
  const directory = fs.mkdtempSync(join(dirname(windowsModules), namePrefix))
  fs.mkdirSync(join(directory, 'tmp'))
  const preload = `C:${directory.slice(driveC.length)}/private-temp.cjs`
  const NODE_OPTIONS = `${wineVariables.NODE_OPTIONS} --require "${preload}"`
  return new UserProject(directory, [wine, nodeExe], {
    env: isolatedEnvironment({ ...wineVariables, NODE_OPTIONS }),
  })
}

/** The user and group `nobody`. */
const unprivilegedId = 65_534

/** Never runs as root. Everything is copied, because that user may lack access to the checkout. */
export function projectWithoutProc(): UserProject {
  const directory = fs.mkdtempSync(join(tmpdir(), namePrefix))
  const bin = join(directory, 'bin')
  fs.cpSync(process.execPath, join(bin, 'node'))
  const sysctl = `#!/bin/sh\n[ "$*" = "-n kern.bootsessionuuid" ] && echo ${crypto.randomUUID()}\n`
  fs.writeFileSync(join(bin, 'sysctl'), sysctl, { mode: 0o755 })
  for (const name of Object.keys(manifest.dependencies)) {
    // pnpm places a package's own dependencies next to it.
    const modules = fs.realpathSync(join(root, 'node_modules', name)).slice(0, -name.length)
    for (const path of fs.globSync(['[a-z]*', '@*/*'], { cwd: modules }))
      fs.cpSync(fs.realpathSync(join(modules, path)), join(directory, 'node_modules', path), {
        recursive: true,
      })
  }
  const isRoot = process.getuid?.() === 0
  if (isRoot) fs.chownSync(directory, unprivilegedId, unprivilegedId)
  return new UserProject(directory, [join(bin, 'node')], {
    ...(isRoot && { uid: unprivilegedId, gid: unprivilegedId }),
    env: {
      PATH: `${bin}:/usr/bin:/bin`,
      HOME: directory,
      TMPDIR: directory,
      NODE_OPTIONS: `--require "${join(directory, 'hide-proc.cjs')}"`,
    },
  })
}
