import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { shellWord } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { ClusterClient } from '@trimaran/client'
import { signal } from '@trimaran/cluster/processes/processes'
import { CliError, UsageError } from '@trimaran/common/tool'
import { untilHealed } from '@trimaran/cluster/processes/wait-until'
import { faults, isFault, remedyOf, type Action, type Fault } from '../faults.ts'
import type { Leaders, Target } from './target.ts'

export interface Hooks {
  readonly bootstrapServers: string
  /** Each action has a shell command, in which `{}` stands for the node's id. */
  readonly commands: Readonly<Partial<Record<Action, string>>>
}

/** A JVM may need this long to recover its log and return to the ISR. */
const healTimeoutMs = 180_000
/** Stopping a container may take ten seconds: its engine waits that long before it kills the process. */
const commandTimeoutMs = 60_000
/** The output of a command is read for this long after the command has ended. */
const outputGraceMs = 200
/** Time limit of a question about the cluster's state, so that a hanging broker does not hang the run. */
const askTimeoutMs = 1000

/** Targets any Kafka cluster. Commands of its owner inject the faults, and Kafka's protocol tells its state. */
export class HookTarget implements Target {
  readonly nodes: readonly number[]
  readonly can: ReadonlySet<Fault>
  readonly electionTimeoutMs = 60_000
  readonly #commands: Hooks['commands']
  readonly #topic: string
  readonly #topics: readonly string[]
  readonly #client: ClusterClient

  private constructor(
    { commands }: Hooks,
    topics: readonly string[],
    client: ClusterClient,
    nodes: number[],
  ) {
    this.#commands = commands
    this.#topic = topics[0] ?? ''
    this.#topics = topics
    this.#client = client
    this.nodes = nodes
    const given = Object.keys(commands).filter(isFault)
    this.can = new Set(given.filter(fault => commands[remedyOf(fault)] !== undefined))
  }

  /** `view` is about the first topic. A cluster is healed when the partitions of all topics are. */
  static async open(hooks: Hooks, topics: readonly string[]): Promise<HookTarget> {
    for (const command of Object.values(hooks.commands)) {
      if (command.includes('{}')) continue
      throw new UsageError(`"${command}" has no {} for the id of the node that it is about.`)
    }
    const client = new ClusterClient({
      bootstrapServers: hooks.bootstrapServers,
      clientId: 'chaos-torture',
      retryTimeoutMs: askTimeoutMs,
      queryTimeoutMs: askTimeoutMs,
    })
    try {
      const { brokers } = await client.metadata([])
      const nodes = brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
      return new HookTarget(hooks, topics, client, nodes)
    } catch (error) {
      await client.close()
      throw error
    }
  }

  async act(action: Action, node: number): Promise<void> {
    const command = this.#commands[action]
    if (command === undefined) throw new CliError(`There is no command for ${action}.`)
    await runShell(command.replaceAll('{}', String(node)))
  }

  healed(): Promise<void> {
    return untilHealed(() => this.#problem().catch((error: Error) => error.message), healTimeoutMs)
  }

  async view(): Promise<Leaders> {
    const leaders: number[] = []
    try {
      const { partitions } = await this.#client.topic(this.#topic)
      for (const { partitionIndex, leaderId } of partitions) leaders[partitionIndex] = leaderId
    } catch {
      // No broker answers, so no leader is known.
    }
    return { leaders, controller: await this.#controllerNow() }
  }

  close(): Promise<void> {
    return this.#client.close()
  }

  /** Metadata responses name any broker as the controller. The active controller is the leader of the quorum. */
  async #controllerNow(): Promise<number> {
    try {
      const response = await this.#client.request(
        apis.describeQuorum,
        { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] },
        askTimeoutMs,
      )
      return response.topics[0]?.partitions[0]?.leaderId ?? -1
    } catch {
      return -1
    }
  }

  async #problem(): Promise<string | null> {
    const { brokers, topics } = await this.#client.metadata(this.#topics)
    const here = new Set(brokers.map(({ nodeId }) => nodeId))
    const away = this.nodes.filter(node => !here.has(node))
    if (away.length > 0) return `node ${away.join(', ')} is away`
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, leaderId, isrNodes, replicaNodes } of partitions) {
        if (leaderId >= 0 && isrNodes.length === replicaNodes.length) continue
        return `${name}-${partitionIndex} has leader ${leaderId} and ISR ${isrNodes.join()} of ${replicaNodes.join()}`
      }
    }
    return null
  }
}

/**
 * Returns the commands of a hooks file such as `deploy/chaos-hooks.sh`. `FILE can` prints the faults that it knows, and
 * `FILE <fault or remedy> <node>` carries one out.
 */
export async function commandsOfFile(file: string): Promise<Hooks['commands']> {
  if (!existsSync(file)) throw new UsageError(`There is no file ${file}.`)
  const command = shellWord(resolve(file))
  const words = (await runShell(`${command} can`)).split(/\s+/).filter(word => word !== '')
  const strange = words.filter(word => !isFault(word))
  if (strange.length > 0 || words.length === 0) {
    throw new UsageError(
      `"${file} can" said "${words.join(' ')}"; it prints some of: ${faults.join(' ')}.`,
    )
  }
  const actions = words.filter(isFault).flatMap(fault => [fault, remedyOf(fault)])
  return Object.fromEntries(actions.map(action => [action, `${command} ${action} {}`]))
}

/**
 * Runs a command in a process group of its own, so that Ctrl-C does not interrupt it, and returns the end of its
 * output. It is over when the shell is: a process that the shell leaves in the background may keep the output open for
 * as long as it lives.
 */
export function runShell(text: string, timeoutMs = commandTimeoutMs): Promise<string> {
  return new Promise((settle, fail) => {
    const child = spawn('/bin/sh', ['-c', text], {
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    })
    let said = ''
    let complained = ''
    let isLate = false
    const last = (words: string, chunk: Buffer): string => (words + chunk.toString()).slice(-2000)
    child.stdout.on('data', (chunk: Buffer) => (said = last(said, chunk)))
    child.stderr.on('data', (chunk: Buffer) => (complained = last(complained, chunk)))
    const timer = setTimeout(() => {
      isLate = true
      // Kill the whole group. If only the shell died, the command that it waits for would go on.
      if (child.pid !== undefined) signal(-child.pid, 'SIGKILL')
    }, timeoutMs)
    child.once('error', error => {
      clearTimeout(timer)
      fail(new CliError(`"${text}" cannot be run: ${error.message}`))
    })
    child.once('exit', () => {
      clearTimeout(timer)
      setTimeout(() => {
        child.stdout.destroy()
        child.stderr.destroy()
      }, outputGraceMs).unref()
    })
    child.once('close', code => {
      const how = isLate ? `did not end within ${timeoutMs / 1000} s` : `ended with ${String(code)}`
      if (code === 0) settle(said)
      else fail(new CliError(`"${text}" ${how}: ${complained.trim()}`))
    })
  })
}
