import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isolatedEnvironment, runOk, until, type Outcome } from '../../support/run.ts'
import { runInBackground, runLine, runUntilCtrlC } from './terminal.ts'

const main = join(import.meta.dirname, '../../../packages/cli/src/main.ts')
const start = 'kafka-server-start.sh -daemon $KAFKA_HOME/config/server.properties'
const script = /\b((?:kafka|zookeeper|connect)-[a-z0-9-]+|trogdor)\.sh/g

/** Daemons outlive the command that started them, but not this process. */
const open = new Set<KafkaFolder>()
const killAll = (): void => {
  for (const folder of open) folder.killNow()
  for (const { root } of open) rmSync(root, { recursive: true, force: true, maxRetries: 5 })
}
process.once('exit', killAll)
// Ctrl-C would end this process without that event.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    killAll()
    process.kill(process.pid, 'SIGKILL')
  })
}

/** Thrown when a command needs a feature that Trimaran lacks, which becomes the row's verdict. */
export class NotSupported extends Error {}

export interface Typed {
  /** This text is typed into the program and ended with Ctrl-D. */
  readonly input?: string
  /** A program that does not end by itself gets Ctrl-C when it has printed this. */
  readonly ctrlCAfter?: string
  /**
   * This is repeated until the Ctrl-C, for consumers that see only records written after their
   * start.
   */
  readonly meanwhile?: (kafka: KafkaFolder) => Promise<unknown>
  /** True if the program keeps running while the next commands run in another terminal. */
  readonly inOwnTerminal?: boolean
  /** The machine to type it on: the position of its broker. */
  readonly on?: number
  readonly env?: Readonly<Record<string, string>>
}

/**
 * Simulates a Kafka distribution extracted on several machines: each broker has a directory with
 * bin and config. They share a TMPDIR, which isolates the scripts from other nodes.
 */
export class KafkaFolder {
  readonly root = mkdtempSync(join(tmpdir(), 'trimaran-walk-'))
  readonly brokerIds: readonly number[]
  readonly #port: number

  private constructor(port: number, brokerIds: readonly number[]) {
    this.brokerIds = brokerIds
    this.#port = port
    open.add(this)
  }

  /**
   * Extracts once, copies the folder to the other machines and changes broker.id there, as the
   * tutorials do.
   */
  static async extract(port: number, brokerIds: readonly number[]): Promise<KafkaFolder> {
    const folder = new KafkaFolder(port, brokerIds)
    await runOk(process.execPath, [main, 'scripts', join(folder.home(0), 'bin')])
    const sample = readFileSync(join(folder.home(0), 'config/server.properties'), 'utf8')
    for (const [at, id] of brokerIds.entries()) {
      const home = folder.home(at)
      if (at > 0) cpSync(folder.home(0), home, { recursive: true })
      const brokerProperties = sample
        .replace('broker.id=0', `broker.id=${id}`)
        .replace('#listeners=PLAINTEXT://:9092', `listeners=PLAINTEXT://${folder.broker(at)}`)
        // A real ZooKeeper of this machine would be used.
        .replace('localhost:2181', `localhost:${port + 9}`)
        // People often copy a tab along with the path.
        .replace(/^log\.dirs=.*/m, `log.dirs=${folder.data(at)}\t`)
      for (const file of ['config/server.properties', 'server.properties'])
        writeFileSync(join(home, file), brokerProperties)
    }
    return folder
  }

  home(at: number): string {
    return join(this.root, `kafka-${at}`)
  }

  data(at: number): string {
    return join(this.root, `data-${at}`)
  }

  broker(at: number): string {
    return `127.0.0.1:${this.#port + at}`
  }

  get brokers(): string[] {
    return this.brokerIds.map((_, at) => this.broker(at))
  }

  /** Returns the folder of a partition on each machine that has the partition. */
  partitionFolders(name: string): string[] {
    const folders = this.brokerIds.map((_, at) => join(this.data(at), name))
    return folders.filter(path => existsSync(path))
  }

  /**
   * Runs a command line of a tutorial in a shell, on a machine where Kafka's bin is in the PATH.
   */
  async type(command: string, typed: Typed = {}): Promise<Outcome> {
    const home = this.home(typed.on ?? 0)
    const bin = join(home, 'bin')
    for (const [, name = ''] of command.matchAll(script))
      if (!existsSync(join(bin, name))) throw new NotSupported(`\`${name}.sh\` is not there`)
    const environment = {
      TMPDIR: this.root,
      KAFKA_HOME: home,
      CLASSPATH: '',
      PATH: `${bin}:${process.env['PATH'] ?? ''}`,
      // Without this Node would compile the same sources again in each TMPDIR.
      NODE_COMPILE_CACHE: join(tmpdir(), 'node-compile-cache'),
    }
    const terminal = {
      cwd: /^\.\/(?:kafka|zookeeper)-/.test(command) ? bin : home,
      env: isolatedEnvironment({ ...environment, ...typed.env }),
    }
    const line = this.#mapped(command)
    if (typed.inOwnTerminal === true) return runInBackground(`${line} &`, terminal)
    if (line.endsWith('&')) return runInBackground(line, terminal)
    const { ctrlCAfter, meanwhile } = typed
    if (ctrlCAfter === undefined) return runLine(line, terminal, typed.input)
    return runUntilCtrlC(line, terminal, ctrlCAfter, async () => meanwhile?.(this))
  }

  /** Types a command that must succeed, and returns its output. */
  async ok(command: string, typed: Typed = {}): Promise<string> {
    const { code, stdout, stderr } = await this.type(command, typed)
    const expected = typed.ctrlCAfter
    if (expected === undefined ? code === 0 : stdout.includes(expected)) return stdout
    throw new Error(`${command}\nended with ${code}:\n${stdout}${stderr}`)
  }

  /** Types a command that must fail, and returns everything that it has printed. */
  async rejected(command: string): Promise<string> {
    const { code, stdout, stderr } = await this.type(command)
    if (code !== 0) return `${stdout}${stderr}`
    throw new Error(`${command}\nwas not rejected:\n${stdout}${stderr}`)
  }

  /** Replaces the tutorials' addresses and folders by those of this machine. */
  #mapped(command: string): string {
    const localCommand = command.replaceAll('/tmp/kafka-logs', this.data(0))
    return localCommand.replaceAll(
      /\b((?:localhost|\d+\.\d+\.\d+\.\d+):)?909(\d)\b/g,
      (_, host: string | undefined, digit: string) => {
        const broker = this.broker((Number(digit) - 2) % this.brokerIds.length)
        return host === undefined ? broker.slice(broker.indexOf(':') + 1) : broker
      },
    )
  }

  /** Starts all brokers from this one on at the same time, like machines that boot. */
  async startFrom(first: number): Promise<void> {
    const machines = [...this.brokerIds.keys()].slice(first)
    await Promise.all(machines.map(on => this.ok(start, { on })))
  }

  /** Waits until `count` brokers run in the background. */
  async whenStarted(count: number): Promise<void> {
    await until(`${count} brokers run`, () => this.nodePids().length >= count)
  }

  /** Returns the process ids of the nodes that the scripts have started and that serve. */
  nodePids(): number[] {
    const directory = join(this.root, 'trimaran-nodes')
    const names = existsSync(directory) ? readdirSync(directory) : []
    return names.filter(name => /^\d+\.json$/.test(name)).map(name => Number.parseInt(name, 10))
  }

  async remove(): Promise<void> {
    if (this.nodePids().length > 0) await this.type('kafka-server-stop.sh')
    this.killNow()
    rmSync(this.root, { recursive: true, force: true, maxRetries: 5 })
    open.delete(this)
  }

  /**
   * Kills everything that was started here, even daemons that are still starting. Their TMPDIR
   * identifies them.
   */
  killNow(): void {
    const environmentMarker = `\0TMPDIR=${this.root}\0`
    for (const pid of readdirSync('/proc').filter(name => /^\d+$/.test(name))) {
      try {
        const environment = `\0${readFileSync(`/proc/${pid}/environ`, 'utf8')}`
        if (environment.includes(environmentMarker)) process.kill(Number(pid), 'SIGKILL')
      } catch {
        // The process has ended, or belongs to another user.
      }
    }
  }
}
