/** The node, files and measuring methods that the items of the bulk benchmark share. */
import { createReadStream, existsSync, mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { processFields } from '@trimaran/runtime/platform/process-info'
import type { Settings } from '../../../support/cli-cluster.ts'
import { runOk } from '../../../support/run.ts'
import { createLoadTopic } from '../cluster.ts'
import { cpuTimeMs, tickMs } from '../processes.ts'
import { BulkNode } from './bulk-node.ts'
import { lineFormats, writeLines } from './orders.ts'

export interface RunSetup {
  readonly packageDirectory: string
  /** Holds all files of the run. */
  readonly directory: string
  readonly port: number
  /** The number of records that each command handles. */
  readonly size: number
  /** The command that runs one of Kafka's tools, up to the name of its class. */
  readonly kafkaTool: readonly string[]
}

interface CommandOptions {
  /** The file that is the command's standard input. */
  readonly input?: string
  /** The measurement fails if the command prints fewer lines than this. */
  readonly linesMin?: number
}

const commandTimeoutMs = 600_000

/** Linux adds the CPU time of a process to these fields of its parent when it has exited. */
function childrenTimeMs(): number {
  const fields = processFields(process.pid)
  return (Number(fields[13]) + Number(fields[14])) * tickMs
}

async function countLines(path: string): Promise<number> {
  let count = 0
  for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>)
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, at + 1)) count++
  return count
}

/** Each item gets a new node, so that it never pays for the background work of another. */
export class BulkRun {
  readonly setup: RunSetup
  readonly size: number
  #node: BulkNode | null = null

  constructor(setup: RunSetup) {
    this.setup = setup
    this.size = setup.size
  }

  get #main(): string {
    return join(this.setup.packageDirectory, 'bin/trimaran')
  }

  trimaran(...args: string[]): string[] {
    return [process.execPath, this.#main, ...args]
  }

  /** Starts an empty node, which replaces the previous one. */
  async startNode(settings: Settings = {}, hasRegistry = false): Promise<BulkNode> {
    await this.stopNode()
    const [main, dataDirectory] = [this.#main, this.newDirectory()]
    this.#node = new BulkNode({ main, port: this.setup.port, dataDirectory, settings, hasRegistry })
    await this.#node.untilReady()
    return this.#node
  }

  async stopNode(): Promise<void> {
    await this.#node?.stop()
    this.#node = null
  }

  newDirectory(): string {
    return mkdtempSync(join(this.setup.directory, 'files-'))
  }

  /** Returns the path of a file with one line per record. */
  input(format: keyof typeof lineFormats = 'values'): string {
    const path = join(this.setup.directory, `${format}.txt`)
    if (!existsSync(path)) writeLines(path, this.size, lineFormats[format])
    return path
  }

  /** Creates a topic, and writes the records with keys to it. */
  async fillTopic(node: BulkNode, partitions = 6, configs?: Settings): Promise<string> {
    const topic = await createLoadTopic(node, configs, partitions)
    const command = this.trimaran('produce', topic, '-k', '=', '-b', node.bootstrapServers)
    await this.measure(command, { input: this.input('pairs') })
    return topic
  }

  /** Runs a command with its output in a file, and returns its CPU time, including its startup. */
  async measure(command: readonly string[], options: CommandOptions = {}): Promise<number> {
    const { input = '/dev/null', linesMin = 0 } = options
    const output = join(this.setup.directory, 'output.txt')
    const script = 'input=$1 output=$2; shift 2; exec "$@" < "$input" > "$output"'
    const beforeMs = childrenTimeMs()
    await runOk('sh', ['-c', script, 'sh', input, output, ...command], {
      timeoutMs: commandTimeoutMs,
    })
    const usedMs = childrenTimeMs() - beforeMs
    const lines = await countLines(output)
    if (lines < linesMin)
      throw new Error(`${command.join(' ')} printed ${lines} lines instead of ${linesMin}`)
    return usedMs
  }

  /** Like `measure`, for a command whose work the node does. It adds the node's CPU time. */
  async measureWithNode(node: BulkNode, ...args: string[]): Promise<number> {
    const beforeMs = cpuTimeMs(node.pid)
    const commandMs = await this.measure(this.trimaran(...args, '-b', node.bootstrapServers))
    return commandMs + cpuTimeMs(node.pid) - beforeMs
  }
}
