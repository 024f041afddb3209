/** Finds and reads the backups of the schemas topic, which may be newer than the topic itself. */
import type { Offset, TopicId } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import { tiersWithUnloadedSchemas } from '@trimaran/metadata'
import type { TierContext } from '../context.ts'
import { readChunk } from '../format/chunk.ts'
import { listDirectories } from '../format/discovery.ts'
import { isInTier } from '../format/keys.ts'
import { nullIfLost } from '../operational-error.ts'
import {
  type BackupChunk,
  chunksOf,
  findNewestBackup,
  partitionBackupsPrefix,
  readPartitionBackup,
  topicBackupsPrefix,
} from './format.ts'

/** Each registration adds a small chunk, so one read downloads several of them concurrently. */
const chunksPerReadMax = 16
const readBytesMax = 1 << 20

export const schemasTopicName = ({ properties }: TierContext): string =>
  properties.get('schema.registry.topic')?.trim() || '_schemas'

interface SchemaBackup {
  readonly topicId: TopicId
  readonly key: string
  /** Infinity if the backup is unreadable. */
  readonly nextOffset: Offset
}

/**
 * Returns a tier's newest backup of the schemas topic, followed by the one that it keeps because
 * the log had lost records. The topic may be newer than the metadata, so unknown IDs are searched.
 */
export async function findSchemaBackups(
  context: TierContext,
  tierId: string,
): Promise<SchemaBackup[]> {
  const { store } = context
  const name = schemasTopicName(context)
  const read = (key: string) => readPartitionBackup(store, key).catch(nullIfLost)
  const found: SchemaBackup[] = []
  for await (const topicId of listDirectories(store, topicBackupsPrefix(tierId))) {
    const knownName = context.image().topicsById.get(topicId)?.name
    if ((knownName ?? name) !== name) continue
    const key = await findNewestBackup(store, partitionBackupsPrefix(tierId, topicId, 0))
    if (key === null) continue
    const backup = await read(key)
    if ((knownName ?? backup?.topicName) !== name) continue
    found.push({ topicId, key, nextOffset: backup?.nextOffset ?? Infinity })
    // A held backup in another tier may belong to the cluster from which this one was forked.
    const heldKey = backup?.hold?.key
    const held = heldKey !== undefined && isInTier(heldKey, tierId) ? await read(heldKey) : null
    if (heldKey !== undefined && held !== null)
      found.push({ topicId, key: heldKey, nextOffset: held.nextOffset })
  }
  return found
}

/** Remembers the last result, because the registry repeats a request that outlasts its timeout. */
class LastResult<T> {
  #last: { readonly id: string; readonly result: Promise<T> } | null = null

  async get(id: string, compute: () => Promise<T>): Promise<T> {
    const last = this.#last?.id === id ? this.#last : (this.#last = { id, result: compute() })
    try {
      return await last.result
    } catch (error) {
      if (this.#last === last) this.#last = null
      throw error
    }
  }
}

/** Serves the backups that an adoption has left for the schema registry to load. */
export class SchemaBackups {
  readonly #context: TierContext
  readonly #keys = new LastResult<string[]>()
  readonly #records = new LastResult<Uint8Array>()

  constructor(context: TierContext) {
    this.#context = context
  }

  /** Newest first. */
  unloadedKeys(): Promise<string[]> {
    const tierIds = tiersWithUnloadedSchemas(this.#context.image()).toReversed()
    return this.#keys.get(tierIds.join(), async () => {
      const found = await Promise.all(tierIds.map(id => findSchemaBackups(this.#context, id)))
      const keys = found.flat().map(({ key }) => key)
      if (keys.length > 0 || tierIds.length === 0) return keys
      const location = this.#context.store.location + topicBackupsPrefix(tierIds.at(-1) ?? '')
      throw new ObjectStoreError('missing', `${location} no longer has the schema backup.`)
    })
  }

  /** Returns the next batches that reach beyond `offset`, or none at the end of the backup. */
  async read(key: string, offset: Offset): Promise<Uint8Array> {
    const { store } = this.#context
    // Other backups have topics and credentials that the registry may not read.
    if (!(await this.unloadedKeys()).includes(key))
      throw new ObjectStoreError('missing', `${key} is not a schema backup that has to be loaded.`)
    return this.#records.get(`${key}@${offset}`, async () => {
      const chunks: BackupChunk[] = []
      let sizeBytes = 0
      for (const chunk of chunksOf(await readPartitionBackup(store, key))) {
        if (chunk.endOffset <= offset) continue
        sizeBytes += chunk.sizeBytes
        if (chunks.length > 0 && sizeBytes > readBytesMax) break
        if (chunks.push(chunk) === chunksPerReadMax) break
      }
      const parts = await Promise.all(chunks.map(chunk => readChunk(store, chunk.key, chunk)))
      return Buffer.concat(parts.map(({ records }) => records))
    })
  }
}
