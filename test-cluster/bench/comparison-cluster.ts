/** The comparison cluster, usually Apache Kafka. A user-supplied command starts and stops it. */
import { spawn } from 'node:child_process'
import { printableWord } from '@trimaran/common/printable'
import { brokersOf, type Address } from './client.ts'
import { factsOf, topicNames, untilHealthy, type Cluster, type ClusterFacts } from './cluster.ts'
import { ageMsOf, pidsOf, processesAt, type Processes } from './processes.ts'
import { labelOfSide } from './sides.ts'
import { warmUp } from './warm-up.ts'

const verbPlace = '{}'
/** An error quotes at most this much of a failed command's output. */
const saidCharactersMax = 2_000

/** Substitutes the subcommand for `{}` in the command, or appends it. */
export const withSubcommand = (command: string, verb: string): string =>
  command.includes(verbPlace) ? command.replaceAll(verbPlace, verb) : `${command} ${verb}`

export class ComparisonCluster implements Cluster {
  readonly side = 'beside'
  readonly label = labelOfSide(this.side)
  readonly addresses: readonly Address[]
  readonly #control: string | null
  #whyHidden: string | null = null
  #isWarm = false
  /** True once the bench has started the cluster and found it empty, so that it may wipe it. */
  #isOwned = false
  #nodeIds: readonly number[] = []
  /** True from `up` to `down`. */
  #isUp = false

  constructor(addresses: readonly Address[], control: string | null) {
    this.addresses = addresses
    this.#control = control
  }

  /** True if the benchmark can start, stop and wipe the cluster. */
  get isControlled(): boolean {
    return this.#control !== null
  }

  /** The reason why the nodes' memory and CPU time are unavailable, or null. */
  get whyHidden(): string | null {
    return this.#whyHidden
  }

  /**
   * Describes the cluster, starting it first if possible. Throws if it has topics and would be
   * wiped.
   */
  async describe(): Promise<ClusterFacts> {
    if (this.isControlled) await this.#up()
    await untilHealthy(this.addresses)
    const facts = await factsOf(this.addresses)
    if (facts.brokerCount !== this.addresses.length)
      throw new Error(
        `the comparison cluster has ${facts.brokerCount} brokers: list all of them in --beside`,
      )
    const held = this.isControlled ? await topicNames(this.addresses) : []
    if (held.length > 0)
      throw new Error(
        `the comparison cluster has topics (${held.slice(0, 3).join(', ')}${held.length > 3 ? ', …' : ''}) that the benchmark would delete: wipe it first (down --wipe), or omit --beside-control`,
      )
    this.#nodeIds = [...(await brokersOf(this.addresses)).keys()].toSorted((a, b) => a - b)
    this.#isOwned = this.isControlled
    const processes = await this.processes()
    this.#whyHidden = 'why' in processes ? processes.why : null
    return facts
  }

  get isLasting(): boolean {
    return !this.isControlled
  }

  async launch(): Promise<void> {
    if (!this.isControlled) return
    await this.stop()
    await this.#up()
  }

  /** Starts the first node as a cluster of its own, and returns its address. */
  async launchSingleNode(): Promise<readonly Address[]> {
    const addresses = this.addresses.slice(0, 1)
    await this.stop()
    await this.#up('up --nodes 1')
    await untilHealthy(addresses)
    const { brokerCount } = await factsOf(addresses)
    if (brokerCount !== 1)
      throw new Error(`\`up --nodes 1\` started ${brokerCount} brokers instead of one`)
    return addresses
  }

  /**
   * Starts nodes with additional settings. These may lock out plaintext clients, so the caller must
   * wait for readiness.
   */
  async launchWith(
    nodeCount: number,
    settings: Readonly<Record<string, string>>,
  ): Promise<readonly Address[]> {
    const sets = Object.entries(settings).map(
      ([key, value]) => ` --set ${printableWord(`${key}=${value}`)}`,
    )
    await this.stop()
    await this.#up(`${nodeCount === 1 ? 'up --nodes 1' : 'up'}${sets.join('')}`)
    return this.addresses.slice(0, nodeCount)
  }

  /** Ensures that the cluster is running and warm, because a cold JVM is not representative. */
  async ensureWarm(): Promise<void> {
    if (this.isControlled && !this.#isWarm) await this.launch()
    // If the cluster turns out broken, the next measurement gets a new one.
    const wasWarm = this.#isWarm
    this.#isWarm = false
    await untilHealthy(this.addresses)
    if (!wasWarm) await warmUp(this.addresses, 'beside')
    this.#isWarm = true
  }

  async ageMs(): Promise<number | null> {
    const pids = pidsOf(await this.processes())
    return pids === null ? null : Math.max(...pids.map(ageMsOf))
  }

  processes(): Promise<Processes> {
    return processesAt(this.addresses)
  }

  kill(nodeId: number): Promise<void> {
    return this.#run(`kill ${nodeId}`)
  }

  restart(nodeId: number): Promise<void> {
    return this.#run(`start ${nodeId}`)
  }

  /** Stops and wipes the cluster, but only if the benchmark owns it. */
  async stop(): Promise<void> {
    this.#isWarm = false
    if (!this.#isOwned || !this.#isUp) return
    // A graceful shutdown would wait for a quorum that is also stopping. `kill` may fail for a node
    // that is already down.
    for (const nodeId of this.#nodeIds) await this.kill(nodeId).catch(() => null)
    await this.#run('down --wipe')
    this.#isUp = false
  }

  #up(verb = 'up'): Promise<void> {
    this.#isUp = true
    return this.#run(verb)
  }

  /**
   * Runs the user's command in a session of its own, so that Ctrl-C in the terminal reaches the
   * bench alone.
   */
  #run(verb: string): Promise<void> {
    const control = this.#control
    if (control === null) throw new Error(`${verb} needs --beside-control`)
    const command = withSubcommand(control, verb)
    return new Promise((settle, fail) => {
      // Do not pipe stdout, because the nodes that it starts may keep the pipe open.
      const child = spawn(command, {
        shell: true,
        detached: true,
        stdio: ['ignore', 'ignore', 'pipe'],
      })
      let said = ''
      child.stderr.on('data', (text: Buffer) => {
        said = (said + text.toString()).slice(-saidCharactersMax)
      })
      child.once('error', fail)
      child.once('exit', code => {
        child.stderr.destroy()
        if (code === 0) settle()
        else fail(new Error(`\`${command}\` exited with code ${String(code)}: ${said.trim()}`))
      })
    })
  }
}
