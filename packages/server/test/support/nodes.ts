import { setImmediate as nextTurn } from 'node:timers/promises'
import { concatBytes, Prng, randomUuid } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { DurableLog } from '@trimaran/raft/testing'
import { checkLogRecord } from '@trimaran/test-support/internal-errors'
import { loadConfig } from '../../../config/src/server-config.ts'
import { ClusterNode } from '../../src/node.ts'
import { readControllerSettings } from '../../../transport/src/controller-settings.ts'
import { MemoryDisk } from '../../../storage/src/memory-disk.ts'

const addressOf = nodeId => ({ nodeId, host: `node${nodeId}`, port: 9093 })

/** Complete nodes in virtual time, whose disks and stores a test can lose, copy and restore. */
export class Nodes {
  readonly clock = new SimClock()
  readonly random = new Prng(1)
  readonly running = new Map<number, ClusterNode>()
  readonly logged = []
  readonly fatal = []
  /** May change a frame in transit, or drop it by returning null. */
  onTheWay = (_from, _to, frame) => frame
  delayMs = 1
  /** Returns the optional methods of a node's links. */
  linkMethods = _nodeId => ({})
  exchangesSettings = false
  isClusterStopping = false
  readonly #properties = new Map()
  readonly #incarnationIds = new Map()
  snapshotLoadSlices = undefined
  logLevels = undefined
  readonly #machines = new Map()
  readonly #receivers = new Map()
  readonly #killed = new WeakSet()

  machine(nodeId) {
    if (!this.#machines.has(nodeId)) this.wipe(nodeId)
    return this.#machines.get(nodeId)
  }

  wipe(nodeId) {
    const directoryId = randomUuid(this.random)
    this.#machines.set(nodeId, { directoryId, disk: new MemoryDisk(), store: new DurableLog() })
  }

  /** Returns a copy of the node's store, as a backup would have it. */
  backupOfStore(nodeId) {
    const { vote, snapshot, logStartOffset, entries } = this.machine(nodeId).store
    const copy = Object.assign(new DurableLog(), { vote, snapshot, logStartOffset })
    copy.entries.push(...entries)
    return copy
  }

  start(nodeId, voters, more = {}) {
    const { directoryId, disk, store, secondaryLogDirs } = this.machine(nodeId)
    this.#incarnationIds.set(nodeId, `${nodeId}@${this.clock.nowMs}`)
    this.#properties.set(nodeId, more.properties ?? new Map())
    const node = new ClusterNode({
      machineId: `node${nodeId}`,
      config: {
        nodeId,
        clusterId: 'cluster-a',
        directoryId,
        roles: { broker: true, controller: true },
        voters: voters.map(addressOf),
        endpoints: [
          {
            listener: 'PLAINTEXT',
            host: `node${nodeId}`,
            port: 9092,
            securityProtocol: 'PLAINTEXT',
          },
        ],
        nodeHost: `node${nodeId}`,
        nodePort: 9093,
        logDirectory: 'logs',
        properties: loadConfig({}).properties,
        ...more,
      },
      clock: this.#clockUntil(() => this.#killed.has(node)),
      random: this.random.fork(this.random.between(0, 1e6)),
      disk,
      secondaryLogDirs,
      objectStore: this.objectStore,
      snapshotLoadSlices: this.snapshotLoadSlices,
      isClusterStopping: () => this.isClusterStopping,
      durable: store.load(),
      store: {
        write: (write, done) => {
          store.apply(write)
          const { afterStoreWrite = complete => this.clock.after(1, complete) } =
            this.machine(nodeId)
          afterStoreWrite(done)
        },
      },
      links: {
        send: (to, pieces) => this.#send(nodeId, to, concatBytes(pieces)),
        learn: () => {},
        ...this.linkMethods(nodeId),
        ...(this.exchangesSettings && {
          qualityOf: id => ({
            incarnationId: this.#incarnationIds.get(id),
            controllerSettings: readControllerSettings(this.#properties.get(id)),
          }),
        }),
        start: receiver => this.#receivers.set(nodeId, receiver),
      },
      logLevels: this.logLevels,
      logEvent: (level, phrase, fields, logger) => {
        checkLogRecord(phrase, fields)
        if (this.logLevels?.isEnabled(level, logger) === false) return
        this.logged.push({ nodeId, level, phrase, ...fields })
      },
      onFatal: error => this.fatal.push(error),
    })
    node.start()
    for (const other of this.running.keys()) {
      this.clock.after(200, () => {
        this.#receivers.get(other)?.reachable(nodeId)
        this.#receivers.get(nodeId)?.reachable(other)
      })
    }
    this.running.set(nodeId, node)
    return node
  }

  /** The clock of one process. Its timers end with it, including those that outlast a halt. */
  #clockUntil(isKilled) {
    const { clock } = this
    return {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      sliceSteps: () => clock.sliceSteps(),
      wakeAt: (deadlineMs, wake) => clock.wakeAt(deadlineMs, () => isKilled() || wake()),
    }
  }

  receiver(nodeId) {
    return this.#receivers.get(nodeId)
  }

  kill(...nodeIds) {
    for (const nodeId of nodeIds) {
      this.running.get(nodeId).halt()
      this.#killed.add(this.running.get(nodeId))
      this.running.delete(nodeId)
      this.#receivers.delete(nodeId)
    }
    for (const nodeId of nodeIds)
      for (const receiver of this.#receivers.values()) receiver.gone(nodeId, true)
  }

  status(nodeId) {
    return this.running.get(nodeId).status()
  }

  topicsOn(nodeId) {
    return [...this.running.get(nodeId).image.topicsByName.keys()].sort()
  }

  /** Runs until the request to the controller has its response. */
  async callController(nodeId, kind, request) {
    const response = this.running.get(nodeId).controllerChannel.request(kind, request)
    await this.run(300)
    return response
  }

  async createTopic(nodeId, name, replicationFactor = 1, partitionCount = 1) {
    const topics = [{ name, partitionCount, replicationFactor, assignments: [], configs: [] }]
    const response = await this.callController(nodeId, 'createTopics', {
      validateOnly: false,
      topics,
    })
    if (response.topics[0].errorCode !== 0) throw new Error(response.topics[0].errorMessage)
  }

  async run(forMs) {
    for (let passedMs = 0; passedMs < forMs; passedMs += 5) {
      this.clock.advance(5)
      await nextTurn()
    }
  }

  #send(from, to, sent) {
    const receiver = this.#receivers.get(to)
    const frame = this.onTheWay(from, to, sent)
    if (receiver === undefined) return false
    const sender = this.#receivers.get(from)
    this.clock.after(this.delayMs, () => {
      // A link delivers nothing after it has reported its peer as gone.
      if (frame !== null && this.#receivers.get(from) === sender) receiver.frame(from, frame)
    })
    return true
  }
}
