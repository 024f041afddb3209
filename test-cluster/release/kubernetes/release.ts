/** A Helm release on a real Kubernetes cluster, and its test clients. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isolatedEnvironment, run, Running, runOk, until, type Outcome } from '../../support/run.ts'
import { chart, examples, root } from './manual.ts'

/** The path of a script that has `up --nodes 3`, `load IMAGE`, `exec COMMAND…` and `down`. */
export const tool = process.env['TRIMARAN_KUBERNETES'] ?? ''
export const namespace = 'trimaran-test'
const timeoutMs = 600_000

export const kubernetes = (...args: readonly string[]): Promise<Outcome> =>
  runOk(tool, args, { timeoutMs })

const inNamespace = (program: string, args: readonly string[]): string[] => [
  'exec',
  program,
  '--namespace',
  namespace,
  ...args,
]

export const kubectl = async (line: string): Promise<string> =>
  (await kubernetes(...inNamespace('kubectl', line.split(' ')))).stdout.trim()

export const helm = (line: string): Promise<Outcome> =>
  kubernetes(...inNamespace('helm', line.split(' ')))

/** Installs or upgrades, and waits for the pods. */
export const deploy = (values: object): Promise<Outcome> =>
  run(tool, inNamespace('helm', ['upgrade', '--install', 'kafka', chart, '--wait', '-f', '-']), {
    input: JSON.stringify(values),
    timeoutMs,
  })

/** Runs the command line in the first pod. */
export const trimaran = (line: string): Promise<string> =>
  kubectl(`exec kafka-0 -- trimaran ${line}`)

/** Runs the commands that docs/deploy/kubernetes.md has under a heading. */
export async function follow(heading: string): Promise<string> {
  const commands = examples('sh').find(each => each.heading === heading)?.text
  assert(commands !== undefined, `"${heading}" has no commands`)
  const script = `kubectl() { command kubectl --namespace ${namespace} "$@"; }\n${commands}`
  const options = { cwd: root, timeoutMs }
  return (await runOk(tool, ['exec', 'bash', '-euo', 'pipefail', '-c', script], options)).stdout
}

export async function secret(name: string, key: string): Promise<string> {
  const { data } = JSON.parse(await kubectl(`get secret ${name} -o json`)) as {
    data: Record<string, string>
  }
  return Buffer.from(data[key] ?? '', 'base64').toString()
}

/** Tries a command every two seconds, since each try starts processes. */
export async function eventually(attempt: () => Promise<unknown>): Promise<void> {
  for (const deadlineMs = performance.now() + 180_000; ;) {
    try {
      return void (await attempt())
    } catch (error) {
      if (performance.now() > deadlineMs) throw error
    }
    await sleep(2000)
  }
}

export const untilHealthy = (): Promise<void> =>
  eventually(async () => {
    await kubectl('wait --for=condition=Ready pod -l app.kubernetes.io/component=broker')
    await trimaran('cluster status --check')
  })

export class Counter {
  readonly #run = Date.now().toString(36)
  readonly #running: Running

  constructor(topic: string, clientProperties: string) {
    const program = join(import.meta.dirname, 'counting-client.ts')
    const bootstrap = `kafka.${namespace}.svc.cluster.local:9092`
    this.#running = new Running(
      tool,
      ['exec', process.execPath, program, bootstrap, topic, this.#run],
      { env: isolatedEnvironment({ CLIENT_PROPERTIES: clientProperties }) },
    )
  }

  /** Returns the words after the first of the lines that begin with `kind`. */
  lines(kind: 'acknowledged' | 'failed' | 'read' | 'gone' | 'flushed'): string[][] {
    this.#running.assertAlive()
    const lines = this.#running.stdout.split('\n').slice(0, -1)
    return lines.flatMap(line => (line.startsWith(kind) ? [line.split(' ').slice(1)] : []))
  }

  /**
   * Waits for 100 further acknowledgements, and until the group has read all that was acknowledged
   * by then.
   */
  async goesOn(): Promise<void> {
    const wanted = this.lines('acknowledged').length + 100
    await this.#until('records are acknowledged', () => this.lines('acknowledged').length >= wanted)
    await this.#isRead()
  }

  async finish(): Promise<void> {
    this.#running.end()
    await this.#until('the producer is flushed', () => this.lines('flushed').length > 0)
    await this.#isRead()
  }

  kill(): Promise<void> {
    return this.#running.kill()
  }

  async #isRead(): Promise<void> {
    const acknowledged = this.lines('acknowledged')
    await this.#until('the group has read every acknowledged record', () => {
      const read = new Set(this.lines('read').map(([value]) => value))
      return acknowledged.every(([value]) => read.has(value))
    })
  }

  async #until(what: string, isSo: () => boolean): Promise<void> {
    const slowly = async (): Promise<boolean> => isSo() || sleep(500, false)
    await until(what, slowly, 180_000)
  }
}
