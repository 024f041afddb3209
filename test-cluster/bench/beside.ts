/** The Kafka cluster that ours is compared with. A command of the user's starts and stops it. */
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

/** Returns the command with the verb where `{}` stands, or at its end. */
export const withVerb = (command: string, verb: string): string =>
  command.includes(verbPlace) ? command.replaceAll(verbPlace, verb) : `${command} ${verb}`

export class BesideCluster implements Cluster {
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

  /** True if the bench can start, stop and wipe the cluster. Otherwise it just runs. */
  get isControlled(): boolean {
    return this.#control !== null
  }

  /** Says why memory and processor time of the nodes are unknown. Returns null if they are known. */
  get whyHidden(): string | null {
    return this.#whyHidden
  }

  /**
   * Returns the facts of the cluster, which it starts first if it can. Refuses a cluster that holds topics and would be
   * wiped.
   */
  async describe(): Promise<ClusterFacts> {
    if (this.isControlled) await this.#up()
    await untilHealthy(this.addresses)
    const facts = await factsOf(this.addresses)
    if (facts.brokerCount !== this.addresses.length)
      throw new Error(
        `the cluster beside has ${facts.brokerCount} brokers: name every one in --beside HOST:PORT,…`,
      )
    const held = this.isControlled ? await topicNames(this.addresses) : []
    if (held.length > 0)
      throw new Error(
        `the cluster beside holds topics (${held.slice(0, 3).join(', ')}${held.length > 3 ? ', …' : ''}), and the bench wipes it: empty it first (down --wipe), or leave --beside-control out`,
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
    if (brokerCount !== 1) throw new Error(`\`up --nodes 1\` has started ${brokerCount} brokers`)
    return addresses
  }

  /** Starts nodes with further settings. These may close them to plain clients, so the caller waits for them. */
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

  /** Makes sure that the cluster runs and is warm, because the speed of a cold JVM says nothing. */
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

  /** Stops and wipes the cluster, but only if that is the bench's to do. */
  async stop(): Promise<void> {
    this.#isWarm = false
    if (!this.#isOwned || !this.#isUp) return
    // An orderly stop waits for a quorum that is stopping, too. A node that is down already may make `kill` fail.
    for (const nodeId of this.#nodeIds) await this.kill(nodeId).catch(() => null)
    await this.#run('down --wipe')
    this.#isUp = false
  }

  #up(verb = 'up'): Promise<void> {
    this.#isUp = true
    return this.#run(verb)
  }

  /** Runs the user's command in a session of its own, so that Ctrl-C in the terminal reaches the bench alone. */
  #run(verb: string): Promise<void> {
    const control = this.#control
    if (control === null) throw new Error(`${verb} needs --beside-control`)
    const command = withVerb(control, verb)
    return new Promise((settle, fail) => {
      // Its standard output is no pipe, because the nodes that it starts may keep it open.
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
        else fail(new Error(`\`${command}\` ended with ${String(code)}: ${said.trim()}`))
      })
    })
  }
}
