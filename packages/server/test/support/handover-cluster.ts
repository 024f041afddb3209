import { SimDisk } from '@trimaran/log/testing'
import { TestClient } from '@trimaran/test-support/broker/client'
import { batchOf } from '@trimaran/test-support/broker/test-cluster'
import { loadConfig } from '../../../config/src/server-config.ts'
import { Nodes } from './nodes.ts'

/** Nodes in virtual time with one partition, whose acknowledged records are tracked. */
export class HandoverCluster {
  readonly nodes = new Nodes()
  readonly acknowledged = []
  /** The duration of each write to a node's disk. */
  readonly writeMs = {}
  /** The duration of each read from a node's disk. */
  readonly readMs = {}
  /** May change a frame in transit, or drop it by returning null. */
  onTheWay = (_from, _to, frame) => frame
  #withheld = new Set()
  #sentCount = 0
  #properties
  #ids

  static async start(brokerIds, { overrides = {}, configs = {}, size = 3 } = {}) {
    const cluster = new HandoverCluster()
    const { nodes } = cluster
    const ids = (cluster.#ids = Array.from({ length: size }, (_, at) => at + 1))
    nodes.exchangesSettings = true
    nodes.onTheWay = (from, to, frame) => cluster.#forward(from, to, frame)
    cluster.#properties = loadConfig({ overrides }).properties
    for (const id of ids) {
      const afterWork = done => cluster.#after(cluster.writeMs[id], done)
      const afterRead = done => cluster.#after(cluster.readMs[id], done)
      nodes.machine(id).disk = new SimDisk({ random: nodes.random.fork(id), afterWork, afterRead })
      nodes.start(id, ids, { properties: cluster.#properties })
    }
    await nodes.run(1500)
    const entries = Object.entries({ 'min.insync.replicas': '2', ...configs })
    const topic = {
      name: 'orders',
      partitionCount: -1,
      replicationFactor: -1,
      assignments: [{ partition: 0, brokerIds }],
      configs: entries.map(([name, value]) => ({ name, value })),
    }
    await nodes.callController(1, 'createTopics', { validateOnly: false, topics: [topic] })
    await cluster.load(100)
    return cluster
  }

  #after(delayMs, done) {
    if (delayMs > 0) this.nodes.clock.after(delayMs, done)
    else queueMicrotask(done)
  }

  /**
   * The node gets no records until `resume`, and is healthy otherwise. A stalled disk would not do,
   * because its node keeps the records in memory, and has them if it is elected.
   */
  withholdRecords(id) {
    this.#withheld.add(id)
  }

  /** Failing the pending fetches spares the wait for their timeout. */
  resume(id) {
    this.#withheld.delete(id)
    for (const peer of this.nodes.running.keys())
      if (peer !== id) this.nodes.receiver(id)?.reachable(peer)
  }

  #forward(from, to, frame) {
    if (this.#withheld.has(to) && Buffer.from(frame).includes('<record')) return null
    return this.onTheWay(from, to, frame)
  }

  get partition() {
    const images = [...this.nodes.running.values()].map(({ image }) => image)
    const newest = images.reduce((a, b) => (b.endOffset > a.endOffset ? b : a))
    return newest.topicsByName.get('orders').partitions[0]
  }

  replicaOn(id) {
    const replicas = [...this.nodes.running.get(id).broker.partitions()]
    return replicas.find(({ topicName }) => topicName === 'orders')
  }

  /** Sends a record to the leader every 20 ms. Returns the latencies of the acknowledged ones. */
  async load(forMs, { acks = 1, until = () => false } = {}) {
    const { clock, running } = this.nodes
    const latencies = []
    for (let atMs = 0; atMs < forMs && !until(); atMs += 20) {
      const leader = running.get(this.partition.leader)
      const [value, startMs] = [`<record ${this.#sentCount++}>`, clock.nowMs]
      const onResponse = ({ responses }) => {
        if (responses[0].partitionResponses[0].errorCode !== 0) return
        this.acknowledged.push(value)
        latencies.push(clock.nowMs - startMs)
      }
      // A stopping node closes the connection, which acknowledges nothing.
      if (leader)
        new TestClient(leader)
          .produce('orders', batchOf([value]), { acks })
          .then(onResponse, String)
      await this.nodes.run(20)
    }
    return latencies
  }

  /** Keeps producing until the promise resolves. */
  async during(promise, options = {}) {
    const outcome = { isDone: false, startMs: this.nodes.clock.nowMs }
    void promise.then(result => Object.assign(outcome, { result, isDone: true }))
    await this.load(30_000, { ...options, until: () => outcome.isDone })
    return { result: outcome.result, elapsedMs: this.nodes.clock.nowMs - outcome.startMs }
  }

  /** Returns the duration of the clean stop. */
  async stop(id, { acks = 1, handOver = true } = {}) {
    const stopping = this.nodes.running.get(id).shutdown({ handOver })
    const { elapsedMs } = await this.during(stopping, { acks })
    this.nodes.kill(id)
    return elapsedMs
  }

  start(id) {
    this.nodes.machine(id).disk.crash('process')
    this.nodes.start(id, this.#ids, { properties: this.#properties })
  }

  async call(kind, request) {
    const [node] = this.nodes.running.values()
    return (await this.during(node.controllerChannel.request(kind, request, 20_000))).result
  }

  async electPreferred() {
    const partitions = [{ topic: 'orders', partition: 0 }]
    return (await this.call('electLeaders', { kind: 'preferred', partitions })).partitions[0]
  }

  async reassign(replicas) {
    const partitions = [{ topic: 'orders', partition: 0, replicas }]
    const request = { allowReplicationFactorChange: true, partitions }
    return (await this.call('alterPartitionReassignments', request)).partitions[0]
  }

  /** The acknowledged records that the leader does not have, once the cluster has settled. */
  async lost() {
    await this.nodes.run(1500)
    const { log } = this.replicaOn(this.partition.leader)
    const limits = { maxBytes: 1e8, endOffset: log.logEndOffset, minOneBatch: true }
    const { disk } = this.nodes.machine(this.partition.leader)
    const text = Buffer.from(disk.offEventLoop(() => log.read(0, limits))).toString('latin1')
    return this.acknowledged.filter(value => !text.includes(value))
  }
}
