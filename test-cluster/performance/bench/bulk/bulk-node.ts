/** One node with the default settings, which runs in the foreground on four consecutive ports. */
import { must } from '@trimaran/common'
import type { Settings } from '../../../support/cli-cluster.ts'
import { Running } from '../../../support/run.ts'
import { type Address, untilHealthy } from '../client.ts'

export const nodePortCount = 4

interface NodeOptions {
  /** Node.js runs this file as the `trimaran` command. */
  readonly main: string
  readonly port: number
  readonly dataDirectory: string
  readonly settings: Settings
  readonly hasRegistry: boolean
}

export class BulkNode {
  readonly addresses: readonly Address[]
  readonly bootstrapServers: string
  readonly registryUrl: string
  readonly dataDirectory: string
  readonly #process: Running

  constructor({ main, port, dataDirectory, settings, hasRegistry }: NodeOptions) {
    const host = '127.0.0.1'
    this.addresses = [{ host, port, security: undefined }]
    this.bootstrapServers = `${host}:${port}`
    this.registryUrl = `http://${host}:${port + 3}`
    this.dataDirectory = dataDirectory
    const overrides = Object.entries({
      'process.roles': 'broker,controller',
      'node.id': '1',
      'controller.quorum.voters': `1@${host}:${port + 1}`,
      'controller.listener.names': 'CONTROLLER',
      listeners: `PLAINTEXT://${this.bootstrapServers},CONTROLLER://${host}:${port + 1}`,
      'http.listener': `${host}:${port + 2}`,
      ...(hasRegistry && { 'schema.registry.listener': this.registryUrl }),
      'log.dirs': dataDirectory,
      'group.initial.rebalance.delay.ms': '0',
      ...settings,
    }).flatMap(([key, value]) => ['--override', `${key}=${value}`])
    this.#process = new Running(process.execPath, [main, 'start', ...overrides])
  }

  get pid(): number {
    return must(this.#process.child.pid, 'the process ID of the node')
  }

  async untilReady(): Promise<void> {
    try {
      await untilHealthy(this.addresses)
    } finally {
      // If the node has exited, its own error is the more useful one.
      this.#process.assertAlive()
    }
  }

  /** Stops the node gracefully, so that all of its records are in its files. */
  async stop(): Promise<void> {
    this.#process.child.kill('SIGTERM')
    await this.#process.outcome()
  }
}
