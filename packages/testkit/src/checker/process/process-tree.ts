/** Runs one command in the reaper, and ends it together with its descendants. */
import { type ChildProcess, spawn } from 'node:child_process'
import { sendSignal } from '@trimaran/runtime/platform/process-control'
import { killProcessGroup, ownProcessGroup } from '@trimaran/runtime/platform/subprocesses'
import { errorCodeOf, isWindows } from '@trimaran/runtime/platform/system'
import { spawn as crossSpawn } from 'cross-spawn'
import { type Member, markerVariable, trackPosixTree } from './posix-members.ts'
import type { Exit, Invocation, TreeEvent } from './reaper-protocol.ts'
import { trackWindowsTree } from './windows-members.ts'

/** Scanning a running tree records descendants while their parents still identify them. */
const runningScanIntervalMs = 1000
/** A graceful stop can take seconds, and each scan reads every process of the machine. */
const terminatingScanIntervalMs = 100
const endingScanIntervalMs = 10
/** Only a process in uninterruptible I/O survives SIGKILL for this long. */
const killTimeoutMs = 30_000
/** A process outside the tree, such as a build daemon, may keep the output pipes open. */
const outputGraceMs = 1000

export class ProcessTree {
  /** Resolves after the last event, and never rejects. */
  readonly ended: Promise<void>
  readonly #emit: (event: TreeEvent) => Promise<void>
  #state: 'running' | 'terminating' | 'killing' | 'draining' = 'running'
  #killDeadlineMs = Infinity
  #pid: number | undefined
  #exit: Exit | null = null
  #wake = (): void => {}

  constructor(id: string, invocation: Invocation, emit: (event: TreeEvent) => Promise<void>) {
    this.#emit = emit
    this.ended = this.#run(id, invocation).then(
      exit => emit({ type: 'ended', exit }),
      (error: unknown) => emit({ type: 'error', message: (error as Error).message }),
    )
  }

  terminate(): void {
    if (this.#state !== 'running') return
    this.#state = 'terminating'
    this.#wake()
  }

  kill(): void {
    if (this.#state === 'killing' || this.#state === 'draining') return
    this.#state = 'killing'
    // A crash must interrupt work at once, but the scan needs the parents to be alive.
    this.#signalGroup('SIGSTOP')
    this.#killDeadlineMs = performance.now() + killTimeoutMs
    this.#wake()
  }

  async #run(id: string, invocation: Invocation): Promise<Exit> {
    const spawnedAtMs = Date.now()
    let child: ChildProcess
    try {
      child = spawnCommand(id, invocation)
    } catch (error) {
      return spawnFailure(error)
    }
    const exited = new Promise<Exit>(resolve => {
      child.on('error', error => resolve(spawnFailure(error)))
      child.on('exit', (code, signal) => resolve({ code, signal }))
    })
    if (child.pid === undefined) return exited
    this.#pid = child.pid
    const scan = isWindows()
      ? trackWindowsTree(child.pid, spawnedAtMs, exited)
      : trackPosixTree(id, child.pid)
    void exited.then(exit => this.#onExit(exit))
    void this.#emit({ type: 'spawned' })
    const drain = this.#connectStreams(child, invocation.stdin)
    try {
      await this.#supervise(scan)
    } catch (error) {
      if (this.#exit === null) killProcessGroup(child)
      throw error
    } finally {
      await drain()
    }
    return exited
  }

  /** The group's ID is certain to be ours only until its leader has been reaped. */
  #signalGroup(signal: NodeJS.Signals): void {
    if (!isWindows() && this.#pid !== undefined && this.#exit === null)
      trySignal(-this.#pid, signal)
  }

  #onExit(exit: Exit): void {
    this.#exit = exit
    // As in a container, nothing outlives the main process, except to finish a graceful stop.
    if (this.#state === 'running') this.kill()
    else this.#wake()
  }

  /** Resolves when the tree is empty. Scans repeat, because a process can fork during one. */
  async #supervise(scan: () => Promise<readonly Member[]>): Promise<void> {
    const terminated = new Set<number>()
    for (;;) {
      const isStopping = this.#state === 'terminating' && terminated.size > 0
      const endingMs = isStopping ? terminatingScanIntervalMs : endingScanIntervalMs
      await this.#sleep(this.#state === 'running' ? runningScanIntervalMs : endingMs)
      const hadExited = this.#exit !== null
      const members = await scan()
      if (hadExited && members.length === 0) return
      if (this.#state === 'terminating') terminateTopmost(members, terminated)
      if (this.#state !== 'killing') continue
      // One signal for the group, so that no member can react to the death of another.
      this.#signalGroup('SIGKILL')
      const pids = members.map(({ pid }) => pid)
      const errors = pids.flatMap(pid => trySignal(pid, 'SIGKILL') ?? [])
      if (performance.now() > this.#killDeadlineMs)
        throw new Error(`cannot kill process ${pids.join(', ')}: ${errors[0] ?? 'timed out'}`)
    }
  }

  /** Returns a function that waits for the rest of the output, and closes the streams. */
  #connectStreams(child: ChildProcess, stdin: string | undefined): () => Promise<void> {
    // A command need not read its input. Its exit code shows whether it succeeded.
    child.stdin?.on('error', () => {})
    if (stdin !== undefined) child.stdin?.end(stdin)
    for (const stream of ['stdout', 'stderr'] as const) {
      child[stream]?.setEncoding('utf8').on('data', (text: string) => {
        // Backpressure bounds the IPC queue while the test process is busy.
        if (this.#state !== 'draining') child[stream]?.pause()
        void this.#emit({ type: 'output', stream, text }).then(() => child[stream]?.resume())
      })
    }
    const closed = new Promise(resolve => child.on('close', resolve))
    return async () => {
      this.#state = 'draining'
      child.stdout?.resume()
      child.stderr?.resume()
      await Promise.race([closed, this.#sleep(outputGraceMs)])
      for (const stream of child.stdio) stream?.destroy()
    }
  }

  #sleep(durationMs: number): Promise<void> {
    return new Promise(resolve => {
      this.#wake = resolve
      setTimeout(resolve, durationMs)
    })
  }
}

function spawnCommand(id: string, { command, env, cwd }: Invocation): ChildProcess {
  const options = { cwd, env: { ...env, [markerVariable(id)]: '1' }, ...ownProcessGroup() }
  if (typeof command === 'string') return spawn(command, { ...options, shell: true })
  const [program = '', ...args] = command
  // On Windows, npm and mvn are .cmd files, which need cmd.exe and its quoting rules.
  return crossSpawn(program, args, options)
}

const spawnFailure = (error: unknown): Exit => ({
  code: null,
  signal: null,
  // The code of a rejected argument does not say which one is wrong.
  spawnError: (error instanceof TypeError ? undefined : errorCodeOf(error)) ?? String(error),
})

/**
 * Sends SIGTERM once to each process whose parent is not in the tree. A wrapper either forwards the
 * signal or dies from it, and its children are then signaled in turn. Signaling the whole group
 * would deliver a forwarded signal twice, which many services treat as a request to abort, and
 * would kill the workers that a service wants to drain.
 */
function terminateTopmost(members: readonly Member[], terminated: Set<number>): void {
  const pids = new Set(members.map(({ pid }) => pid))
  for (const { pid, parentPid } of members) {
    if (pids.has(parentPid) || terminated.has(pid)) continue
    terminated.add(pid)
    sendSignal(pid, 'SIGTERM')
  }
}

/** Returns the error code, which matters only if the process survives: it may just be exiting. */
function trySignal(pid: number, signal: NodeJS.Signals): string | undefined {
  try {
    process.kill(pid, signal)
    return undefined
  } catch (error) {
    return errorCodeOf(error)
  }
}
