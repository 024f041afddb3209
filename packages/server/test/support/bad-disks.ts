import assert from 'node:assert/strict'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { concatBytes } from '@trimaran/common'
import { SimDisk } from '@trimaran/log/testing'
import { decodeResponse, encodeRequest, responseReader } from '@trimaran/protocol'
import { loadConfig } from '../../../config/src/server-config.ts'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { Nodes } from './nodes.ts'

export const timeoutMs = 6_000
export const recordCount = 6

/**
 * Nodes in virtual time whose I/O can hang or fail. Each record of `orders` has its own segment.
 */
export class BadDisks extends Nodes {
  ids = []
  ioDelayMs = 0
  readonly #hung = new Map()
  #settings = {}

  static async start(nodeCount = 3, settings = {}, configs = {}, objectStore = undefined) {
    const nodes = new BadDisks()
    nodes.objectStore = objectStore
    nodes.ids = [1, 2, 3].slice(0, nodeCount)
    nodes.#settings = {
      'replica.lag.time.max.ms': String(timeoutMs),
      'min.insync.replicas': '2',
      'log.roll.ms': '100',
      ...settings,
    }
    for (const id of nodes.ids) {
      const after = kind => complete => nodes.#complete(id, kind, complete)
      const io = { afterWork: after('write'), afterSync: after('sync'), afterRead: after('read') }
      const disk = new SimDisk({ random: nodes.random.fork(id), ...io })
      Object.assign(nodes.machine(id), { disk, afterStoreWrite: after('metadata') })
    }
    await nodes.startAll()
    await nodes.create('orders', nodes.ids, configs)
    for (let at = 0; at < recordCount; at++) {
      await nodes.run(200)
      assert.equal(await nodes.produce(1), 0)
    }
    // A restart empties the caches and closes the files.
    await nodes.settle(
      Promise.all(nodes.ids.map(id => nodes.node(id).shutdown({ handOver: false }))),
    )
    nodes.kill(...nodes.ids)
    for (const id of nodes.ids) nodes.disk(id).crash('process')
    await nodes.startAll()
    await nodes.until(() => nodes.partition().isr.length === nodeCount && nodes.leader > 0)
    await nodes.run(500)
    return nodes
  }

  async restart(id, whileStopped) {
    await this.settle(this.node(id).shutdown({ handOver: false }))
    this.kill(id)
    this.disk(id).crash('process')
    whileStopped()
    await this.startAll([id])
  }

  async startAll(ids = this.ids) {
    const properties = new Map([...loadConfig({}).properties, ...Object.entries(this.#settings)])
    for (const id of ids) this.start(id, this.ids, { properties })
    await this.until(() => this.ids.every(id => this.node(id).hasBeenAdmitted))
  }

  #complete(id, kind, complete) {
    const hung = this.#hung.get(id)
    if (hung?.kinds.includes(kind)) hung.held.push(complete)
    else if (kind === 'metadata') this.clock.after(1, complete)
    else if (this.ioDelayMs > 0) this.clock.after(this.ioDelayMs, complete)
    else queueMicrotask(complete)
  }

  hang(id, kinds = ['write', 'sync', 'read', 'metadata']) {
    this.#hung.set(id, { kinds, held: [] })
  }

  resume(id) {
    const { held } = this.#hung.get(id)
    this.#hung.delete(id)
    for (const complete of held) complete()
  }

  node = id => this.running.get(id)
  disk = id => this.machine(id).disk
  file = (offset, kind = 'log') => `logs/orders-0/${String(offset).padStart(20, '0')}.${kind}`
  remove = (id, path) => this.disk(id).offEventLoop(() => this.disk(id).removeFile(path))
  lines = phrase => this.logged.filter(line => line.phrase === phrase)

  partition(topic = 'orders') {
    const images = [...this.running.values()].map(node => node.image)
    const [newest] = images.sort((a, b) => b.endOffset - a.endOffset)
    return newest.topicsByName.get(topic).partitions[0]
  }

  get leader() {
    return this.partition().leader
  }

  async create(name, brokerIds, settings = {}) {
    const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }))
    const assignments = [{ partition: 0, brokerIds }]
    const topics = [{ name, partitionCount: -1, replicationFactor: -1, assignments, configs }]
    const response = await this.callController(1, 'createTopics', { validateOnly: false, topics })
    assert.equal(response.topics[0].errorMessage, null)
  }

  client(id) {
    const { produce, consume, metadata } = KafkaClient.prototype
    const connection = {
      id: 1,
      listenerName: 'PLAINTEXT',
      remoteAddress: '127.0.0.1',
      securityProtocol: 'PLAINTEXT',
      principal: 'User:ANONYMOUS',
      onClose: () => () => {},
    }
    const request = async (api, version, body) => {
      const frame = encodeRequest(api, version, { correlationId: 1, clientId: 'test' }, body)
      const parts = await this.node(id).handle(connection, concatBytes(frame).subarray(4))
      return decodeResponse(api, version, responseReader(concatBytes(parts).subarray(4))).body
    }
    return { request, produce, consume, metadata }
  }

  async produce(id, topic = 'orders') {
    const response = this.client(id).produce(topic, 0, 'value', this.clock.wallMs())
    return (await this.settle(response)).errorCode
  }

  fetch(id, offset, topic = 'orders') {
    return this.settle(this.client(id).consume(topic, 0, offset))
  }

  /** Reads from the current leader and retries, as a consumer does. Returns the offset reached. */
  async consume(forMs = 30_000) {
    const endMs = this.clock.monotonicMs() + forMs
    let offset = 0
    while (offset < recordCount && this.clock.monotonicMs() < endMs) {
      offset += (await this.fetch(this.leader, offset)).values.length
      await this.run(100)
    }
    return offset
  }

  async settle(promise) {
    let isSettled = false
    void Promise.allSettled([promise]).then(() => (isSettled = true))
    await this.until(() => isSettled)
    return promise
  }

  async until(condition, withinMs = 60_000) {
    for (let passedMs = 0; !condition(); passedMs += 10) {
      if (this.fatal.length > 0) throw this.fatal[0]
      if (passedMs > withinMs) throw new Error(`timed out: ${condition}`)
      this.clock.advance(10)
      await nextTurn()
    }
  }
}
