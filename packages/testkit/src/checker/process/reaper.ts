/** Starts commands through the reaper (reaper-main.ts), which is forked on first use. */
import { type ChildProcess, fork } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { siblingModuleUrl } from '@trimaran/common'
import { sendSignal } from '@trimaran/runtime/platform/process-control'
import { isWindows } from '@trimaran/runtime/platform/system'
import { CommandError } from './command-error.ts'
import { describeCommand } from './descriptions.ts'
import { inheritedEnvironment } from './invocation.ts'
import { trackPosixTree } from './posix-members.ts'
import type {
  Exit,
  Invocation,
  OutputStream,
  ReaperEvent,
  ReaperRequest,
  TreeEvent,
} from './reaper-protocol.ts'

export interface LaunchedCommand {
  /** Resolves when the process and all its descendants have exited. */
  readonly ended: Promise<Exit>
  isRunning(): boolean
  /** Lists the process and its descendants. Not available on Windows. */
  listPids(): Promise<number[]>
  terminate(): void
  kill(): void
}

let current: Reaper | null = null

export function launch(
  invocation: Invocation,
  onOutput: (stream: OutputStream, text: string) => void,
): LaunchedCommand {
  const reaper = (current ??= new Reaper())
  const id = randomBytes(12).toString('hex')
  const { promise: ended, resolve, reject } = Promise.withResolvers<Exit>()
  let isRunning = false
  reaper.spawn(id, invocation, event => {
    if (event.type === 'output') return onOutput(event.stream, event.text)
    isRunning = event.type === 'spawned'
    if (event.type === 'ended') resolve(event.exit)
    if (event.type !== 'error') return
    const message = `${describeCommand(invocation)} cannot be supervised: ${event.message}`
    reject(new CommandError('failed', message))
  })
  return {
    ended,
    isRunning: () => isRunning,
    listPids: async () => (await trackPosixTree(id, null)()).map(({ pid }) => pid),
    terminate: () => reaper.send({ id, type: 'terminate' }),
    kill: () => reaper.send({ id, type: 'kill' }),
  }
}

class Reaper {
  readonly #listeners = new Map<string, (event: TreeEvent) => void>()
  readonly #process: ChildProcess

  constructor() {
    this.#process = fork(fileURLToPath(siblingModuleUrl(import.meta, 'reaper-main')), {
      execArgv: [],
      env: inheritedEnvironment(process.env),
      // The reaper must survive Ctrl-C, and a signal to the test's whole process group.
      detached: true,
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    })
    this.#process.on('message', (event: ReaperEvent) => this.#dispatch(event))
    this.#process.on('error', error => this.#onLost(error.message))
    this.#process.on('exit', (code, signal) => this.#onLost(signal ?? `exit code ${code}`))
  }

  spawn(id: string, invocation: Invocation, listener: (event: TreeEvent) => void): void {
    this.#listeners.set(id, listener)
    this.#process.ref()
    this.send({ id, type: 'spawn', invocation })
    this.#process.channel?.unref()
  }

  send(request: ReaperRequest): void {
    // Sending fails only if the reaper has exited, which `#onLost` reports.
    if (this.#process.connected) this.#process.send(request, () => {})
  }

  #dispatch(event: ReaperEvent): void {
    this.#listeners.get(event.id)?.(event)
    if (event.type === 'ended' || event.type === 'error') this.#listeners.delete(event.id)
    if (this.#listeners.size === 0) this.#process.unref()
  }

  #onLost(reason: string): void {
    if (current === this) current = null
    const lost = `its parent, a helper process of the test kit, ended unexpectedly (${reason})`
    for (const id of this.#listeners.keys()) {
      killOrphans(id).then(
        () => this.#dispatch({ id, type: 'error', message: lost }),
        (error: unknown) =>
          this.#dispatch({ id, type: 'error', message: `${lost}. ${String(error)}` }),
      )
    }
  }
}

/** On Windows, the reaper's direct children die with it, and the others cannot be identified. */
async function killOrphans(id: string): Promise<void> {
  if (isWindows()) return
  for (const { pid } of await trackPosixTree(id, null)()) sendSignal(pid, 'SIGKILL')
}
