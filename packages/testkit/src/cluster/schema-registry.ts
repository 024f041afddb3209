import { ClusterError, type LogEvent } from '@trimaran/common'
import { loopbackHost } from './node-config.ts'
import type { NodeHandles } from './node-handles.ts'
import type { RegistryProxy } from './registry-proxy.ts'
import type { Waits } from './waits.ts'

/**
 * The schema registry of a test cluster. If the registry is disabled, `url` and `urls` throw, and
 * the other methods do nothing.
 */
export class SchemaRegistry {
  readonly #nodes: NodeHandles
  readonly #waits: Waits
  #proxy: RegistryProxy | null = null

  constructor(nodes: NodeHandles, waits: Waits) {
    this.#nodes = nodes
    this.#waits = waits
  }

  get url(): string {
    return this.#urlOf(this.#proxy?.port ?? 0)
  }

  get urls(): string[] {
    return this.#nodes.all.map(({ ports }) => this.#urlOf(ports.registry))
  }

  async open(logEvent: LogEvent): Promise<void> {
    if (this.#nodes.schemasTopic === null) return
    const loaded = await import('./registry-proxy.ts')
    this.#waits.throwIfStopped()
    await (this.#proxy ??= new loaded.RegistryProxy(this.#nodes, logEvent)).open()
  }

  async close(): Promise<void> {
    await this.#proxy?.close()
  }

  async whenDrained(): Promise<void> {
    await this.#proxy?.whenDrained()
  }

  /** Deletes all subjects, but keeps their IDs resolvable, because clients cache them. */
  async clear(): Promise<void> {
    const { all, image, schemasTopic } = this.#nodes
    // Without the topic there is nothing to delete, and a call would start a worker thread.
    if (schemasTopic === null || !image?.topicsByName.has(schemasTopic)) return
    const registry = all.find(({ state }) => state === 'running')?.registry
    if (registry) await this.#waits.withTimeout(registry.clear(), 'the schemas were not deleted')
  }

  #urlOf(port: number): string {
    const listener = this.#nodes.get(1).registryListener
    if (listener !== null) return `${listener.hasTls ? 'https' : 'http'}://${loopbackHost}:${port}`
    throw new ClusterError(
      'BAD_CONFIG',
      'this cluster has no schema registry; start it with { registry: true }',
    )
  }
}
