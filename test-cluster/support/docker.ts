import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { productVersion } from '@trimaran/common/tool'
import {
  cliMain,
  isolatedEnvironment,
  run,
  runOk,
  until,
  type Outcome,
  type RunOptions,
} from './run.ts'

// Testcontainers would have to pull its helper container. The tests remove what they start
// themselves.
process.env['TESTCONTAINERS_RYUK_DISABLED'] ??= 'true'

export const repositoryRoot = join(import.meta.dirname, '../..')
/** This name keeps the tests apart from a cluster that somebody runs from the same file. */
const project = 'trimaran-test'
const composeTimeoutMs = 10 * 60_000
/**
 * A new machine builds the image from scratch. Tests wait longer than the command, which has the
 * better error message.
 */
export const buildTimeoutMs = composeTimeoutMs + 60_000
const healthyTimeoutMs = 60_000

const succeeds = (command: string, ...args: readonly string[]): boolean =>
  spawnSync(command, args, { stdio: 'ignore', timeout: 20_000 }).status === 0

/** The old program and the new subcommand read the same files. */
const composeCommand: readonly string[] | null = succeeds('docker-compose', 'version')
  ? ['docker-compose']
  : succeeds('docker', 'compose', 'version')
    ? ['docker', 'compose']
    : null

const hasDockerEngine = succeeds('docker', 'info')
/** In CI a missing engine is a failure, because these tests would then run nowhere. */
export const hasDocker =
  (hasDockerEngine && composeCommand !== null) || process.env['CI'] !== undefined
if (!hasDocker) {
  process.stdout.write(
    `skipped: containers; ${hasDockerEngine ? 'neither docker-compose nor docker compose' : 'no container engine'} responds here\n`,
  )
}

export const docker = async (...args: readonly string[]): Promise<string> =>
  (await runOk('docker', args)).stdout.trim()

export function dockerCompose(
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<Outcome> {
  const [command = 'docker', ...first] = composeCommand ?? ['docker', 'compose']
  return runOk(command, [...first, ...args], {
    env: isolatedEnvironment(environment),
    timeoutMs: composeTimeoutMs,
  })
}

export interface ComposeOptions {
  /** The compose file, from the repository's root. */
  readonly file?: string
  readonly environment?: Readonly<Record<string, string>>
}

/** The cluster of one of our compose files, with ports and a project name of its own. */
export class ComposeCluster {
  readonly nodeIds: readonly number[] = [1, 2, 3]
  readonly #port: number
  readonly #options: ComposeOptions

  constructor(port: number, options: ComposeOptions = {}) {
    this.#port = port
    this.#options = options
  }

  get brokers(): string[] {
    return this.nodeIds.map(nodeId => `localhost:${this.#port + nodeId}`)
  }

  containerOf(nodeId: number): string {
    return `trimaran-${nodeId}`
  }

  async compose(...args: readonly string[]): Promise<void> {
    const ports = this.nodeIds.flatMap(id => [
      [`TRIMARAN_PORT_${id}`, String(this.#port + id)] as const,
      [`TRIMARAN_CONSOLE_PORT_${id}`, String(this.#port + 5 + id)] as const,
    ])
    const { file = 'deploy/docker-compose.yml', environment } = this.#options
    await dockerCompose(['-p', project, '-f', join(repositoryRoot, file), ...args], {
      ...Object.fromEntries(ports),
      ...environment,
    })
  }

  /**
   * Runs the bundled CLI, which must discover this cluster. From the repository root it might find
   * the `npm start` cluster instead.
   */
  trimaran(args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    return run(process.execPath, [cliMain, ...args], { cwd: import.meta.dirname, ...options })
  }

  /** Also tags the image as `latest`, for tests that start containers of their own. */
  async build(): Promise<void> {
    await this.compose('build')
    await docker('tag', `trimaran:${productVersion}`, 'trimaran:latest')
  }

  /** Starts the nodes and waits until each is healthy by its own check. */
  async up(): Promise<void> {
    await this.compose('up', '-d')
    await this.whenHealthy()
  }

  async whenHealthy(): Promise<void> {
    await until(
      'all containers are healthy',
      async () => {
        const states = await Promise.all(this.nodeIds.map(id => this.health(id)))
        return states.every(state => state === 'healthy')
      },
      healthyTimeoutMs,
    ).catch(async (error: unknown) => {
      const logs = await Promise.all(this.nodeIds.map(id => this.logs(id)))
      throw new Error(`${(error as Error).message}:\n${logs.join('\n')}`, { cause: error })
    })
  }

  health(nodeId: number): Promise<string> {
    const format = '{{.State.Status}} {{.State.Health.Status}}'
    return docker('inspect', '--format', format, this.containerOf(nodeId)).then(state =>
      state.startsWith('running ') ? state.slice('running '.length) : state,
    )
  }

  async logs(nodeId: number): Promise<string> {
    const { stdout, stderr } = await run('docker', [
      'logs',
      '--tail',
      '5',
      this.containerOf(nodeId),
    ])
    return `${this.containerOf(nodeId)}: ${stdout}${stderr}`
  }

  /** Stops the nodes cleanly. The data stays, unless an argument removes it. */
  async down(...args: readonly string[]): Promise<void> {
    await this.compose('down', ...args)
  }
}
