import type { BrokerId, LogEvent, Random, EmitEvent } from '@trimaran/common'
import {
  GroupCoordinator,
  invalidatesView,
  type TopicsView,
  buildTopicsView,
} from '@trimaran/coordinator'
import {
  type Delta,
  resolveGroupSettings,
  type Image,
  isMigrating,
  mirrorGroupId,
  consumerOffsetsTopic,
} from '@trimaran/metadata'
import { ReplicatedLog, type ReplicatedLogOptions } from '../coordinator-log.ts'
import type { Persister } from '../share-state/persister.ts'

export interface GroupsOptions extends ReplicatedLogOptions {
  readonly nodeId: BrokerId
  readonly persister: Persister
  readonly random: Random
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
}

/** Runs the group coordinator for the `__consumer_offsets` partitions that this broker leads. */
export class Groups {
  readonly coordinator: GroupCoordinator
  readonly #log: ReplicatedLog
  /** Created lazily on first use. */
  #topics: TopicsView | null = null

  constructor(options: GroupsOptions) {
    const { nodeId, persister, clock, random, config, image, logEvent, emit } = options
    this.#log = new ReplicatedLog(consumerOffsetsTopic, options)
    this.coordinator = new GroupCoordinator({
      clock,
      random,
      logEvent,
      emit,
      log: this.#log,
      config: {
        ...config.groups,
        retainsOffsets: name => isMigrating(image().topicsByName.get(name)),
        hiddenGroupId: mirrorGroupId,
        topicIdOf: name => image().topicsByName.get(name)?.id,
        topics: () => (this.#topics ??= buildTopicsView(image())),
        settingsOf: groupId => resolveGroupSettings(image(), config.properties, groupId, nodeId),
        submitShareState: operation => persister.submit(operation),
        offsetsPartitionCount: () =>
          this.#log.partitionCount ?? config.consumerOffsetsTopic.partitionCount,
      },
    })
    this.#log.reportLeadershipTo(this.coordinator)
  }

  /**
   * Deleting a topic deletes every group's offsets for it, even if the name has been reused since.
   */
  onMetadata(delta: Delta, image: Image): void {
    if (this.#topics !== null && invalidatesView(this.#topics, delta, image)) this.#topics = null
    this.coordinator.topicsDeleted(delta.removedTopics.values())
  }

  stop(): void {
    this.coordinator.stop()
    this.#log.stop()
  }
}
