import assert from 'node:assert/strict'
import { ClusterError, randomUuid } from '@trimaran/common'
import { SimDisk } from '@trimaran/log/testing'
import { apis, encodeBatch } from '@trimaran/protocol'
import { loadConfig } from '../../../config/src/server-config.ts'
import { BadDisks, timeoutMs } from '../support/bad-disks.ts'

export const throttleKey = 'replica.alter.log.dirs.io.max.bytes.per.second'

/**
 * Nodes in virtual time with the directories `logs` and `second`. Node 1 leads both topics: `kept`
 * is in `logs` on every node, and `orders` is in `second`.
 */
export class TwoDisks extends BadDisks {
  /** The completions that a hung second disk is holding back, by node. */
  held = new Map()

  static async start(nodeCount = 3, configs = {}, settings = {}) {
    const nodes = new TwoDisks()
    nodes.ids = [1, 2, 3].slice(0, nodeCount)
    const overrides = {
      'replica.lag.time.max.ms': String(timeoutMs),
      'log.roll.ms': '100',
      'log.cleaner.backoff.ms': '500',
      'log.retention.check.interval.ms': '500',
      'log.segment.delete.delay.ms': '0',
      ...settings,
    }
    nodes.properties = new Map([...loadConfig({}).properties, ...Object.entries(overrides)])
    for (const id of nodes.ids) {
      nodes.machine(id).disk = new SimDisk({ random: nodes.random.fork(id) })
      nodes.replaceSecond(id)
    }
    await Promise.all(nodes.ids.map(id => nodes.boot(id)))
    await nodes.create('kept', nodes.ids)
    await nodes.create('orders', nodes.ids, configs)
    for (const value of ['a', 'b', 'c']) {
      await nodes.run(150)
      for (const topic of ['kept', 'orders']) assert.equal(await nodes.send(topic, value), 0)
    }
    assert.deepEqual(nodes.folders(1), ['second/orders-0'])
    return nodes
  }

  second = id => this.machine(id).second.disk

  replaceSecond(id) {
    const after = complete => this.held.get(id)?.push(complete) ?? queueMicrotask(complete)
    const random = this.random.fork(this.random.between(0, 1e6))
    const disk = new SimDisk({ random, afterWork: after, afterSync: after })
    disk.makeDirectory('second')
    disk.writeFileAtomic('second/probe', new Uint8Array())
    disk.writeBack()
    const second = { id: randomUuid(this.random), path: 'second', disk, probePath: 'second/probe' }
    this.machine(id).second = second
  }

  async boot(id, { isMounted = true } = {}) {
    const machine = this.machine(id)
    const failure = new ClusterError('DISK_FAILED', 'not mounted')
    const unmounted = { id: machine.second.id, path: 'second', failure }
    machine.secondaryLogDirs = [isMounted ? machine.second : unmounted]
    const node = this.start(id, this.ids, { properties: this.properties })
    await this.until(() => node.hasBeenAdmitted)
    await this.run(200)
  }

  crash(id, mode = 'process') {
    this.kill(id)
    for (const disk of [this.disk(id), this.second(id)]) {
      disk.fault = () => null
      disk.crash(mode)
    }
  }

  async stop(id) {
    await this.settle(this.node(id).shutdown())
    this.crash(id)
  }

  /** Sets the `restored.log.dir.ids` that an error suggests. */
  acceptRestore(error) {
    const [, token] = /restored\.log\.dir\.ids=(\S+:\d+)/.exec(error.message)
    this.properties = new Map([...this.properties, ['restored.log.dir.ids', token]])
  }

  failSecond(id) {
    this.second(id).fault = () => 'DISK_FAILED'
  }

  resumeSecond(id) {
    const held = this.held.get(id)
    this.held.delete(id)
    for (const complete of held) complete()
  }

  folders(id, topic = 'orders') {
    return [
      [this.disk(id), 'logs'],
      [this.second(id), 'second'],
    ].flatMap(([disk, directory]) =>
      disk.list(directory).flatMap(name => (name.startsWith(topic) ? `${directory}/${name}` : [])),
    )
  }

  copyFolder(id, name) {
    this.disk(id).makeDirectory(`logs/${name}`)
    for (const file of this.second(id).list(`second/${name}`)) {
      const content = this.second(id).content(`second/${name}/${file}`)
      this.disk(id).writeFileAtomic(`logs/${name}/${file}`, content)
    }
  }

  request = (id, api, version, body) => this.settle(this.client(id).request(api, version, body))

  async startSend(name, value, { id = this.partition(name).leader, ...producer } = {}) {
    const record = {
      key: Buffer.from('key'),
      value: Buffer.from(value),
      timestampMs: this.clock.wallMs(),
    }
    const partitionData = [{ index: 0, records: encodeBatch({ ...producer, records: [record] }) }]
    const body = {
      transactionalId: null,
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name, partitionData }],
    }
    const { responses } = await this.client(id).request(apis.produce, 9, body)
    return responses[0].partitionResponses[0].errorCode
  }

  send = (...args) => this.settle(this.startSend(...args))

  async values(topic = 'orders') {
    await this.until(() => this.partition(topic).leader > 0)
    await this.run(200)
    const values = []
    for (let count = -1; count < values.length;) {
      count = values.length
      values.push(...(await this.fetch(this.partition(topic).leader, count, topic)).values)
    }
    return values.join('')
  }

  async move(id, path, name = 'orders') {
    const dirs = [{ path, topics: [{ name, partitions: [0] }] }]
    const { results } = await this.request(id, apis.alterReplicaLogDirs, 2, { dirs })
    return results[0].partitions[0].errorCode
  }

  untilIn = (id, directory) => this.until(() => this.folders(id).join() === `${directory}/orders-0`)

  async configure(id, name, value) {
    const changes = [{ name, operation: value === null ? 'delete' : 'set', value }]
    const resources = [{ resourceType: 'broker', resourceName: String(id), changes }]
    return (await this.callController(id, 'alterConfigs', { validateOnly: false, resources }))
      .resources[0]
  }

  replica(id, topic = 'orders') {
    const { broker, image } = this.node(id)
    return broker.replicas.partition(image.topicsByName.get(topic).id, 0)
  }
}
