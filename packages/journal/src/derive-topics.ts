/** Derives events for created, expanded and deleted topics, and for config changes. */
import type { ConfigChangeFacts, ReplicatedFacts } from '@trimaran/common'
import {
  configDefOf,
  configKey,
  type ConfigRecord,
  deletionKey,
  type Image,
  type MetadataRecord,
  type Motive,
  partitionPath,
  type PartitionRecord,
  partitionStateOf,
  type ReplicaDeletionRecord,
  replicaPath,
  replicaStateOfDeletion,
} from '@trimaran/metadata'
import { cut, type Draft, type Drafts } from './derive-drafts.ts'

/**
 * The most config changes that one event lists. A topic has fewer config keys than this, but a
 * broker can have any number, because keys can include listener names.
 */
const changesMax = 100

interface Settings {
  readonly resource: ReplicatedFacts['config.changed']['resource']
  readonly name: string
  readonly changes: ConfigChangeFacts[]
}

/**
 * One topic or resource spans many records, so its event is drafted at the end of the change.
 * Identical changes are merged into one event.
 */
export class TopicChanges {
  readonly #drafts: Drafts
  readonly #partitions = new Map<string, { from: number; to: number; replicationFactor: number }>()
  readonly #created = new Set<string>()
  readonly #settings = new Map<string, Settings>()
  readonly #deleted = new Map<string, Draft>()

  constructor(drafts: Drafts) {
    this.#drafts = drafts
  }

  add(record: MetadataRecord, before: Image, motive: Motive): void {
    if (record.kind === 'topic') this.#created.add(record.name)
    else if (record.kind === 'partition') this.#addPartition(record, before)
    else if (record.kind === 'removeTopic') this.#remove(record.topicId, before)
    else if (record.kind === 'replicaDeletion') this.#addDeletion(record, before, motive)
    else if (record.kind === 'config') {
      // Ignore the records in which a new controller only repeats its static configuration.
      const isOfNewTopic = record.resourceType === 'topic' && this.#created.has(record.resourceName)
      if (isOfNewTopic || motive.reason === 'configChanged') this.#addSetting(record, before)
    }
  }

  end(): void {
    const drafts = this.#drafts
    const creations = new Map<string, Draft>()
    for (const [name, { from, to, replicationFactor }] of this.#partitions) {
      if (from > 0) {
        const grown = drafts.of('topic.grown', {}, `${from} ${to}`, () => ({
          ...drafts.asked,
          from,
          to,
        }))
        for (let partition = from; partition < to; partition++) grown.concern(name, partition)
        continue
      }
      const created = drafts.of('topic.created', {}, `${to} ${replicationFactor}`, () => ({
        ...drafts.asked,
        partitions: to,
        replicationFactor,
        isAutomatic: drafts.asker?.isImplicit ?? false,
        partitionStates: ['nonExistent', ...partitionPath('nonExistent', 'online')],
        replicaStates: ['nonExistent', ...replicaPath('nonExistent', 'online')],
      }))
      created.concern(name)
      creations.set(name, created)
    }
    for (const { resource, name, changes } of this.#settings.values()) {
      const origin = (resource === 'topic' ? creations.get(name) : undefined) ?? {}
      // An event can be about many topics or nodes, but only about one group.
      const key = JSON.stringify([resource, resource === 'group' ? name : '', changes])
      const draft = drafts.of('config.changed', origin, key, () => ({
        ...drafts.asked,
        resource,
        changes,
      }))
      if (resource === 'topic') draft.concern(name)
      else if (resource === 'group') draft.group = name
      else if (resource === 'broker') draft.withNodes([], [Number(name)])
    }
  }

  #addPartition({ topicId, partition, replicas }: PartitionRecord, before: Image): void {
    const name = before.topicsById.get(topicId)?.name ?? ''
    const from = this.#partitions.get(name)?.from ?? partition
    this.#partitions.set(name, { from, to: partition + 1, replicationFactor: replicas.length })
  }

  #addSetting({ resourceType, resourceName: name, key, value }: ConfigRecord, before: Image): void {
    const where = configKey(resourceType, name)
    const from = before.configs.get(where)?.get(key) ?? null
    if (from === value) return
    const def = configDefOf(resourceType, key)
    const isSecret = def?.sensitive !== false
    const resource = name === '' ? 'cluster' : resourceType
    const settings = this.#settings.get(where) ?? { resource, name, changes: [] }
    this.#settings.set(where, settings)
    const values = isSecret ? { from: null, to: null } : { from: cut(from), to: cut(value) }
    if (settings.changes.length < changesMax)
      settings.changes.push({ key: cut(key), ...values, isSecret })
  }

  #remove(topicId: string, before: Image): void {
    const topic = before.topicsById.get(topicId)
    if (topic === undefined) return
    const isOnline = topic.partitions.some(partition => partitionStateOf(partition) === 'online')
    const state = isOnline ? 'online' : 'offline'
    const draft = this.#drafts.of('topic.deleted', {}, state, () => ({
      ...this.#drafts.asked,
      partitionStates: [state, ...partitionPath(state, 'nonExistent')],
    }))
    draft.concern(topic.name)
    this.#deleted.set(topicId, draft)
  }

  #addDeletion(record: ReplicaDeletionRecord, before: Image, motive: Motive): void {
    const { topicId, topicName, brokerId, state } = record
    const known = before.deletions.get(deletionKey(topicId, brokerId))
    const from = known === undefined ? 'offline' : replicaStateOfDeletion(known)
    const to = state === 'nonExistent' ? state : replicaStateOfDeletion({ ...record, state })
    const origin = this.#deleted.get(topicId) ?? motive
    const draft = this.#drafts.of('replica.deletion', origin, `${from} ${to}`, () => ({
      replicaStates: [from, ...replicaPath(from, to)],
    }))
    draft.withNodes([], [brokerId])
    draft.concern(topicName)
  }
}
