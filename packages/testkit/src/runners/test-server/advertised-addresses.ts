import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { ConnectionError } from '@trimaran/client'
import { type HostPort, Semaphore } from '@trimaran/common'
import {
  advertisedAddress,
  advertisedListenersKey,
  checkAdvertised,
  configKey,
} from '@trimaran/metadata'
import { badConfig, reportProblems } from '../../support/arguments.ts'
import type { Internals } from '../../cluster/internals.ts'
import { loopbackHost } from '../../cluster/node-config.ts'
import type { LocalCluster } from '../../local-cluster.ts'

const listenerName = 'PLAINTEXT'

export interface Addresses {
  readonly bootstrapServers: string
  readonly brokers: readonly string[]
  readonly clusterId: string
  readonly registryUrl: string | null
}

/** Lets the nodes advertise a container's mapped ports, which are known only after it starts. */
export class AdvertisedAddresses {
  readonly #cluster: LocalCluster
  readonly #parts: Internals
  readonly #hasRegistry: boolean
  readonly #updates = new Semaphore(1)
  #advertised: readonly string[] = []

  constructor(cluster: LocalCluster, parts: Internals, hasRegistry: boolean) {
    this.#cluster = cluster
    this.#parts = parts
    this.#hasRegistry = hasRegistry
    parts.dial = address => this.#dial(address)
  }

  describe(): Addresses {
    const brokers = this.#cluster.brokers.map((local, index) => this.#advertised[index] ?? local)
    const registryUrl = this.#hasRegistry ? this.#cluster.registryUrl : null
    const { clusterId } = this.#cluster
    return { bootstrapServers: brokers.join(','), brokers, clusterId, registryUrl }
  }

  async advertise(brokers: readonly string[]): Promise<Addresses> {
    await this.#updates.run(() => this.#update(brokers))
    return this.describe()
  }

  async #update(brokers: readonly string[]): Promise<void> {
    const { admin, dynamicConfigs } = this.#parts
    const { nodeIds } = this.#cluster
    if (brokers.length !== nodeIds.length || new Set(brokers).size < brokers.length)
      throw badConfig('advertise', [
        `brokers must list ${nodeIds.length} distinct addresses, one per node`,
      ])
    const name = advertisedListenersKey
    const updates = nodeIds.map((nodeId, index) => ({
      nodeId,
      key: configKey('broker', String(nodeId)),
      value: `${listenerName}://${brokers[index]}`,
    }))
    // The controller would apply the valid addresses of a partly invalid request.
    const registered = admin.nodes.image?.brokers
    reportProblems(
      'advertise',
      updates.flatMap(({ nodeId, value }) => checkAdvertised(value, registered?.get(nodeId)) ?? []),
    )
    await dynamicConfigs.alter(
      'advertise',
      updates.map(({ nodeId, value }) => ({
        resourceType: 'broker',
        resourceName: String(nodeId),
        changes: [{ name, operation: 'set', value }],
      })),
    )
    this.#advertised = brokers
    for (const { key, value } of updates) dynamicConfigs.keepAcrossResets(key, name, value)
    // The test kit's client has cached the previous addresses.
    await this.#cluster.disconnect()
  }

  /** Connects the test kit's client to a node's own port, as a mapped one may be unreachable. */
  async #dial({ host, port }: HostPort): Promise<Socket> {
    const { image, all } = this.#parts.admin.nodes
    const node =
      all.find(({ nodeId }) => {
        const broker = image?.brokers.get(nodeId)
        const advertised = image && broker && advertisedAddress(image, broker, listenerName)
        return advertised?.host === host && advertised.port === port
      }) ?? all.find(({ address }) => address === `${host}:${port}`)
    if (node === undefined) throw new ConnectionError(`no node has the address ${host}:${port}`)
    const socket = connect({ host: loopbackHost, port: node.ports.client, noDelay: true })
    await once(socket, 'connect').catch((error: Error) => {
      throw new ConnectionError(`node ${node.nodeId}: ${error.message}`)
    })
    return socket
  }
}
