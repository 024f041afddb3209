import type { ResponseStatus } from '@trimaran/admin/client'
import { alterConfigs, topicResource } from '@trimaran/admin/configs'
import { electLeaders } from '@trimaran/admin/partitions'
import { createTopics } from '@trimaran/admin/topics'
import { formatKafkaError, withClient, type ClusterClient } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import type { LoadSettings } from '@trimaran/console/lab'
import { until } from '@trimaran/local-cluster/processes/wait-until'
import { errorCodes } from '@trimaran/protocol'
import type { PartitionStatus } from '@trimaran/server'
import { isFault, type Action } from '../faults.ts'
import { Nemesis } from '../nemesis.ts'
import type { TemporaryCluster } from '../targets/temporary-cluster.ts'
import { hasController, leads, watchedPartition, type Statuses } from './claims.ts'
import { LabTarget } from './lab-target.ts'
import type { LessonContext } from './lessons.ts'
import { OrderWorkload, partitions, topic } from './orders.ts'

export const labNodes = 3

/** Retention prevents an unattended lab from filling the disk. */
const topicSettings = {
  'min.insync.replicas': '2',
  'unclean.leader.election.enable': 'false',
  'segment.bytes': String(8 * 1024 * 1024),
  'retention.bytes': String(32 * 1024 * 1024),
}

export const pollIntervalMs = 250
const waitTimeoutMs = 60_000

/** The lab's nodes, topic and workload, with the operations that buttons and lessons share. */
export class LabCluster {
  readonly nemesis: Nemesis
  readonly orders: OrderWorkload
  readonly #cluster: TemporaryCluster
  #partitions: readonly PartitionStatus[] = []
  #metadataOffset = -1
  #hasLessonSettings = false
  #restoration: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(
    cluster: TemporaryCluster,
    loadSettings: LoadSettings,
    onAction: (action: Action, node: number) => void,
  ) {
    this.#cluster = cluster
    this.nemesis = new Nemesis(new LabTarget(cluster), onAction)
    this.orders = new OrderWorkload(cluster.bootstrapServers, loadSettings, () => this.#partitions)
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  async open(): Promise<void> {
    await this.#createTopicIfMissing()
    this.orders.start()
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.orders.close()
  }

  /** Reads the status of every node. The workload's auditor learns of new leaders from this. */
  async sample(): Promise<Statuses> {
    const statuses = await this.#cluster.processes.statuses()
    const [newest] = statuses
    if (newest !== undefined && newest.metadataOffset >= this.#metadataOffset) {
      this.#metadataOffset = newest.metadataOffset
      this.#partitions = newest.partitions.filter(each => each.topic === topic)
    }
    return statuses
  }

  /** Samples the cluster until `attempt` has a result. */
  until<T>(
    description: string,
    attempt: (statuses: Statuses) => T | false | undefined,
  ): Promise<T> {
    const sampleOnce = async (): Promise<T | false | undefined> => {
      if (this.#isClosed) throw new CliError('The lab has stopped.')
      return attempt(await this.sample())
    }
    return until(description, sampleOnce, waitTimeoutMs, pollIntervalMs)
  }

  async applyAction(action: Action, node: number): Promise<void> {
    if (isFault(action)) await this.nemesis.inject(action, node)
    else if (action !== 'back-up') await this.nemesis.revert(action, node)
  }

  /** Clears all faults, and restores the settings of the topic and the producer. */
  async recover(): Promise<void> {
    await this.nemesis.revertAll()
    await this.nemesis.healed()
    await this.#createTopicIfMissing()
    // A late restoration would undo the next lesson's settings. Its own caller reports a failure.
    await Promise.allSettled([this.#restoration])
    await this.#configure(topicSettings)
    this.#hasLessonSettings = false
    this.setAcks('all')
  }

  /**
   * Undoes what a lesson has changed in the topic's configs. That needs a controller, so the lab
   * tries after every sample until there is one. Returns true if this call has restored them.
   */
  async restoreSettings(statuses: Statuses): Promise<boolean> {
    if (!this.#hasLessonSettings || !hasController.isTrue(statuses)) return false
    // The user may have deleted the topic.
    if (watchedPartition(statuses) === undefined) return false
    // A controller that has lost its majority keeps its role for a while, but commits nothing.
    const voters = statuses.filter(
      ({ nodeId }) => !this.nemesis.activeFaults.get(nodeId)?.has('cut'),
    )
    if (voters.length <= labNodes / 2) return false
    this.#hasLessonSettings = false
    this.#restoration = this.#configure(topicSettings)
    await this.#restoration.catch((error: unknown) => {
      this.#hasLessonSettings = true
      throw error
    })
    return true
  }

  setAcks(acks: LoadSettings['acks']): void {
    this.orders.loadSettings = { ...this.orders.loadSettings, acks }
  }

  async untilAudited(): Promise<void> {
    await this.until('the records are counted', this.orders.auditBarrier())
  }

  /** Brings the cluster into the state in which every lesson begins. */
  async prepareLesson(): Promise<LessonContext> {
    await this.recover()
    const leader = await this.#electPreferredLeader()
    await this.untilAudited()
    const { orders, nemesis } = this
    const [first = 0, second = 0] = nemesis.nodes.filter(id => id !== leader)
    const firstOrder = orders.nextOrder
    return {
      leader,
      followers: [first, second],
      applyAction: (action, node) => this.applyAction(action, node),
      isolate: node => this.#isolateBetweenWrites(node),
      configure: settings => {
        this.#hasLessonSettings = true
        return this.#configure(settings)
      },
      setAcks: acks => this.setAcks(acks),
      reconnectProducer: node => orders.reconnectProducer(this.#cluster.clientAddress(node)),
      untilNewLeader: () =>
        this.until('partition 0 has a new leader', statuses =>
          [first, second].find(node => leads(node).isTrue(statuses)),
        ),
      untilAcknowledged: async () => {
        const order = orders.nextOrder
        await this.until(
          'partition 0 has acknowledged a new record',
          () => orders.watchedLedger.lastAcknowledgedId >= order,
        )
      },
      untilReplaced: () =>
        this.until('the new leader has written at the offset of an acknowledged record', () =>
          orders.watchedLedger.findReplacement(firstOrder),
        ),
    }
  }

  async #isolateBetweenWrites(node: number): Promise<void> {
    this.orders.isPaused = true
    try {
      await this.until('the last write is acknowledged', () => !this.orders.hasSendsInFlight)
      await this.applyAction('cut', node)
    } finally {
      this.orders.isPaused = false
    }
  }

  /**
   * The controller moves leadership to the preferred replica on its own. If that replica leads
   * already, the leader cannot change while the user reads.
   */
  async #electPreferredLeader(): Promise<number> {
    const { replicas } = await this.until(`topic ${topic} exists`, watchedPartition)
    const [preferred] = replicas
    if (preferred === undefined || replicas.length !== labNodes)
      throw new CliError(
        `The lessons need a replica of partition 0 of ${topic} on every node. Reassign the topic with a replication factor of ${labNodes}.`,
      )
    // The election is rejected if it is not needed, or while the replica is still catching up.
    const elect = async (): Promise<boolean> => {
      if (leads(preferred).isTrue(await this.sample())) return true
      await withClient(this.#clientOptions, client =>
        electLeaders(client, false, [{ topic, partition: 0 }]),
      )
      return false
    }
    await until(leads(preferred).statement, elect, waitTimeoutMs, pollIntervalMs)
    return preferred
  }

  get #clientOptions(): { readonly bootstrapServer: string } {
    return { bootstrapServer: this.#cluster.bootstrapServers }
  }

  /** Every lesson needs the topic, which the user may have deleted in the console. */
  #createTopicIfMissing(): Promise<void> {
    const configs = Object.entries(topicSettings)
    const newTopic = { name: topic, partitions, replicationFactor: labNodes, configs }
    return this.#administer(async client =>
      (await createTopics(client, [newTopic])).filter(
        ({ errorCode }) => errorCode !== errorCodes.TOPIC_ALREADY_EXISTS,
      ),
    )
  }

  #configure(settings: Readonly<Record<string, string>>): Promise<void> {
    return this.#administer(client =>
      alterConfigs(client, [topicResource(topic)], Object.entries(settings)),
    )
  }

  async #administer(
    send: (client: ClusterClient) => Promise<readonly ResponseStatus[]>,
  ): Promise<void> {
    const responses = await withClient(this.#clientOptions, send)
    const failed = responses.find(({ errorCode }) => errorCode !== 0)
    if (failed !== undefined)
      throw new CliError(
        `Cannot configure topic ${topic}: ${formatKafkaError(failed.errorCode, failed.errorMessage)}`,
      )
  }
}
