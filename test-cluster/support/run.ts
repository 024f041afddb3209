import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { checkOutput, watchCommand } from '@trimaran/test-support/internal-errors'
import { stopAtEnd } from '@trimaran/test-support/leftovers'

export { until } from '@trimaran/local-cluster/processes/wait-until'

/** Node runs this file as the `trimaran` command. Some stages select the built package. */
export const cliMain =
  process.env['TRIMARAN_TEST_CLI'] ?? join(import.meta.dirname, '../../packages/cli/src/main.ts')

export interface Outcome {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
  readonly elapsedMs: number
}

export interface RunOptions {
  /** The standard input of the tool, which is closed after it. */
  readonly input?: string | Buffer
  readonly timeoutMs?: number
  readonly env?: NodeJS.ProcessEnv
  readonly cwd?: string
  /** The caller reads `child.stdout`, which is then neither collected nor limited. */
  readonly streamsStdout?: boolean
}

/** This is twice as long as a JVM takes to start on a busy machine. */
const runTimeoutMs = 60_000
/** The output that a tool may have. The longest are a few MB of consumed lines. */
const outputBytesMax = 256 * 1024 * 1024

/** These processes are killed when the test file or this process ends. */
export const children = new Set<ChildProcess>()
stopAtEnd(() => {
  for (const child of children) child.kill('SIGKILL')
})

/** A running child process that can be written to and awaited. */
export class Running {
  readonly child: ChildProcess
  readonly #stdout: Buffer[] = []
  readonly #stderr: Buffer[] = []
  readonly #startedMs = performance.now()
  readonly #exited: Promise<number | null>
  #outputBytes = 0

  constructor(command: string, args: readonly string[], options: RunOptions = {}) {
    watchCommand(args)
    this.child = spawn(command, args, {
      env: options.env ?? isolatedEnvironment(),
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    })
    children.add(this.child)
    this.#exited = new Promise((resolve, reject) => {
      this.child.once('error', reject)
      // A node that runs in the foreground logs to its standard output.
      if (args.includes('start')) this.child.once('close', () => checkOutput(this.stdout))
      this.child.once('close', code => resolve(code))
    })
    this.#exited.finally(() => children.delete(this.child)).catch(() => {})
    if (options.streamsStdout !== true)
      this.child.stdout?.on('data', (chunk: Buffer) => this.#take(this.#stdout, chunk))
    this.child.stderr?.on('data', (chunk: Buffer) => this.#take(this.#stderr, chunk))
    // A write to a tool that has ended fails. Its exit code says why it ended.
    this.child.stdin?.on('error', () => {})
  }

  /** Resolves when the tool accepts more input. Returns false if it has exited. */
  async write(text: string): Promise<boolean> {
    const { stdin, exitCode } = this.child
    if (stdin === null || exitCode !== null || stdin.destroyed) return false
    if (!stdin.write(text)) await Promise.race([once(stdin, 'drain'), once(stdin, 'close')])
    return !stdin.destroyed
  }

  end(): void {
    this.child.stdin?.end()
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL')
    await this.#exited
  }

  /** Throws with the tail of stderr if the tool has exited. */
  assertAlive(): void {
    const { exitCode, signalCode, spawnfile } = this.child
    const end = exitCode ?? signalCode
    if (end !== null)
      throw new Error(`${spawnfile} ended with ${end}:\n${this.stderr.slice(-4000)}`)
  }

  get stdout(): string {
    return Buffer.concat(this.#stdout).toString()
  }

  get stderr(): string {
    return Buffer.concat(this.#stderr).toString()
  }

  async outcome(timeoutMs = runTimeoutMs): Promise<Outcome> {
    const code = await within(this.#exited, timeoutMs, 'did not end').catch((cause: Error) => {
      this.child.kill('SIGKILL')
      const outputTail = `${this.stdout}\n${this.stderr}`.slice(-2000)
      throw new Error(`${this.child.spawnfile}: ${cause.message}:\n${outputTail}`, { cause })
    })
    const elapsedMs = performance.now() - this.#startedMs
    return { code, stdout: this.stdout, stderr: this.stderr, elapsedMs }
  }

  #take(into: Buffer[], chunk: Buffer): void {
    this.#outputBytes += chunk.length
    if (this.#outputBytes > outputBytesMax) this.child.kill('SIGKILL')
    else into.push(chunk)
  }
}

export async function run(
  command: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<Outcome> {
  const running = new Running(command, args, options)
  running.child.stdin?.end(options.input ?? '')
  return running.outcome(options.timeoutMs)
}

/** Runs a tool. An exit code other than 0 is an error that shows what the tool has printed. */
export async function runOk(
  command: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<Outcome> {
  const outcome = await run(command, args, options)
  if (outcome.code === 0) return outcome
  const outputTail = `${outcome.stdout}\n${outcome.stderr}`.slice(-4000)
  throw new Error(`${command} ${args.join(' ')} ended with ${outcome.code}:\n${outputTail}`)
}

/** The caller's Kafka settings and those of the test runner must not reach what is under test. */
export function isolatedEnvironment(
  extra: Readonly<Record<string, string>> = {},
): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(KAFKA_|CLUSTER_ID|TRIMARAN_|VITEST|NODE_OPTIONS|NODE_V8_COVERAGE)/.test(name),
  )
  return { ...Object.fromEntries(inherited), ...extra }
}

/** Returns true if the program is installed. Otherwise prints that its tests are skipped. */
export function installed(command: string, args: readonly string[], hint: string): boolean {
  const { status, error } = spawnSync(command, args, { stdio: 'ignore', timeout: 20_000 })
  const isInstalled = error === undefined && status === 0
  if (!isInstalled) process.stdout.write(`skipped: ${command} is not there; ${hint}\n`)
  return isInstalled
}

export const measured = (text: string): void => {
  process.stdout.write(`  measured: ${text}\n`)
}

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`

/** Rejects with the text `what` if `done` takes longer. */
export async function within<T>(done: Promise<T>, timeoutMs: number, what: string): Promise<T> {
  const late = Promise.withResolvers<never>()
  const timer = setTimeout(() => late.reject(new Error(`${what} (${timeoutMs} ms)`)), timeoutMs)
  return Promise.race([done, late.promise]).finally(() => clearTimeout(timer))
}
