/** Derives events for created, expanded and deleted topics, mirror states and config changes. */
import type { ConfigChangeFacts, ReplicatedFacts } from '@trimaran/common'
import {
  configDefOf,
  configKey,
  type ConfigRecord,
  controllerStatePrefix,
  deletionKey,
  hasDefaultMinIsr,
  type Image,
  type MetadataRecord,
  minIsrKey,
  type RecordCause,
  partitionPath,
  type PartitionRecord,
  partitionStateOf,
  type ReplicaDeletionRecord,
  replicaPath,
  replicaStateOfDeletion,
  type TopicMirror,
} from '@trimaran/metadata'
import { truncateText, type EventDraft, type EventDrafts } from './derive-drafts.ts'

/**
 * The most config changes that one event lists. A topic has fewer config keys than this, but a
 * broker can have any number, because keys can include listener names.
 */
const changesMax = 100

interface ResourceConfigChanges {
  readonly resource: ReplicatedFacts['config.changed']['resource']
  readonly name: string
  readonly changes: ConfigChangeFacts[]
}

/**
 * Collects the topic and config records of one controller decision. A topic or config resource
 * spans many records, so its event is drafted in `finish`. Identical changes are merged into one
 * event.
 */
export class TopicChanges {
  readonly #drafts: EventDrafts
  readonly #partitions = new Map<string, { from: number; to: number; replicationFactor: number }>()
  readonly #created = new Set<string>()
  readonly #configChanges = new Map<string, ResourceConfigChanges>()
  readonly #deleted = new Map<string, EventDraft>()
  readonly #mirrorChanges = new Map<string, ReplicatedFacts['mirror.changed']>()

  constructor(drafts: EventDrafts) {
    this.#drafts = drafts
  }

  add(record: MetadataRecord, before: Image, recordedCause: RecordCause): void {
    if (record.kind === 'topic') this.#created.add(record.name)
    else if (record.kind === 'partition') this.#addPartition(record, before)
    else if (record.kind === 'removeTopic') this.#remove(record.topicId, before)
    else if (record.kind === 'replicaDeletion') this.#addDeletion(record, before, recordedCause)
    else if (record.kind === 'mirror') this.#addMirror(record.topicId, record.mirror, before)
    else if (record.kind === 'config') {
      // Ignore the records in which a new controller only repeats its static configuration.
      const isOfNewTopic = record.resourceType === 'topic' && this.#created.has(record.resourceName)
      if (isOfNewTopic || recordedCause.reason === 'configChanged')
        this.#addConfigChange(record, before)
    }
  }

  finish(): void {
    const drafts = this.#drafts
    const creations = new Map<string, EventDraft>()
    for (const [name, { from, to, replicationFactor }] of this.#partitions) {
      if (from > 0) {
        const expansion = drafts.getOrCreate('topic.grown', {}, `${from} ${to}`, () => ({
          ...drafts.clientFacts,
          from,
          to,
        }))
        for (let partition = from; partition < to; partition++)
          expansion.addPartition(name, partition)
        continue
      }
      const created = drafts.getOrCreate('topic.created', {}, `${to} ${replicationFactor}`, () => ({
        ...drafts.clientFacts,
        partitions: to,
        replicationFactor,
        isAutomatic: drafts.requester?.isImplicit ?? false,
        partitionStates: ['nonExistent', ...partitionPath('nonExistent', 'online')],
        replicaStates: ['nonExistent', ...replicaPath('nonExistent', 'online')],
      }))
      created.addPartition(name)
      creations.set(name, created)
    }
    for (const { resource, name, changes } of this.#configChanges.values()) {
      const origin = (resource === 'topic' ? creations.get(name) : undefined) ?? {}
      // An event can be about many topics or nodes, but only about one group.
      const key = JSON.stringify([resource, resource === 'group' ? name : '', changes])
      const draft = drafts.getOrCreate('config.changed', origin, key, () => ({
        ...drafts.clientFacts,
        resource,
        changes,
      }))
      if (resource === 'topic') draft.addPartition(name)
      else if (resource === 'group') draft.group = name
      else if (resource === 'broker') draft.addNodes([], [Number(name)])
    }
    // These come last, so that the other events keep the ids that journals have stored.
    for (const [name, facts] of this.#mirrorChanges) {
      const allFacts = () => ({ ...drafts.clientFacts, ...facts })
      drafts.getOrCreate('mirror.changed', {}, JSON.stringify(facts), allFacts).addPartition(name)
    }
  }

  #addMirror(topicId: string, { state: to, sourceClusterId }: TopicMirror, before: Image): void {
    const topic = before.topicsById.get(topicId)
    const from = topic?.mirror?.state ?? 'none'
    // A mirror has not started while it is being prepared.
    const isPreparation = to === 'preparing' || (from === 'preparing' && to === 'none')
    if (topic === undefined || from === to || isPreparation) return
    this.#mirrorChanges.set(topic.name, { from, to, sourceClusterId })
  }

  #addPartition({ topicId, partition, replicas }: PartitionRecord, before: Image): void {
    const name = before.topicsById.get(topicId)?.name ?? ''
    const from = this.#partitions.get(name)?.from ?? partition
    this.#partitions.set(name, { from, to: partition + 1, replicationFactor: replicas.length })
  }

  #addConfigChange(
    { resourceType, resourceName: name, key, value }: ConfigRecord,
    before: Image,
  ): void {
    const resourceKey = configKey(resourceType, name)
    const configs = before.configs.get(resourceKey)
    const stored = configs?.get(key) ?? null
    // The default depends on the replication factor, although it is stored as 1.
    const from = key === minIsrKey && hasDefaultMinIsr(configs) ? null : stored
    if (from === value || key.startsWith(controllerStatePrefix)) return
    const def = configDefOf(resourceType, key)
    const isSecret = def?.sensitive !== false
    const resource = name === '' ? 'cluster' : resourceType
    const settings = this.#configChanges.get(resourceKey) ?? { resource, name, changes: [] }
    this.#configChanges.set(resourceKey, settings)
    const values = isSecret
      ? { from: null, to: null }
      : { from: truncateText(from), to: truncateText(value) }
    if (settings.changes.length < changesMax)
      settings.changes.push({ key: truncateText(key), ...values, isSecret })
  }

  #remove(topicId: string, before: Image): void {
    const topic = before.topicsById.get(topicId)
    if (topic === undefined) return
    const isOnline = topic.partitions.some(partition => partitionStateOf(partition) === 'online')
    const state = isOnline ? 'online' : 'offline'
    const draft = this.#drafts.getOrCreate('topic.deleted', {}, state, () => ({
      ...this.#drafts.clientFacts,
      partitionStates: [state, ...partitionPath(state, 'nonExistent')],
    }))
    draft.addPartition(topic.name)
    this.#deleted.set(topicId, draft)
  }

  #addDeletion(record: ReplicaDeletionRecord, before: Image, recordedCause: RecordCause): void {
    const { topicId, topicName, brokerId, state } = record
    const deletion = before.deletions.get(deletionKey(topicId, brokerId))
    const from = deletion === undefined ? 'offline' : replicaStateOfDeletion(deletion)
    const to = state === 'nonExistent' ? state : replicaStateOfDeletion({ ...record, state })
    const origin = this.#deleted.get(topicId) ?? recordedCause
    const draft = this.#drafts.getOrCreate('replica.deletion', origin, `${from} ${to}`, () => ({
      replicaStates: [from, ...replicaPath(from, to)],
    }))
    draft.addNodes([], [brokerId])
    draft.addPartition(topicName)
  }
}
