import { TopicPartitionMap, type TopicId, type Uuid } from '@trimaran/common'
import type { LogContext } from '../directory/context.ts'
import { placementFileName } from '../directory/file-names.ts'
import type { LogDir } from './log-dir.ts'
import {
  formatPlacementFile,
  type PlacementFile,
  type Removal,
  type StoredPlacement,
} from './placement-file.ts'
import { Removals } from './removals.ts'

/** Delay before saving changes that no caller waits for, so that they share one write. */
const saveDelayMs = 500

/** Which log directory holds a replica, and where it is being moved. */
export interface Placement extends StoredPlacement {
  directoryId: Uuid
  targetId: Uuid | null
  copyId: Uuid | null
  /**
   * Where the replica is served. It differs from `directoryId` until a move is committed, or while
   * `isDiskLost`. It is null if the disk was replaced and the replica has not been recreated.
   */
  dir: LogDir | null
  /** The disk was replaced, and the partition has not had a leader since. */
  isDiskLost: boolean
  /** The replica may lack records that the previous process had written. */
  mayHaveLostRecords: boolean
  /** Startup found the replica outside its recorded directory, and that is not yet recorded. */
  isRediscovered: boolean
}

/**
 * Records the directory of each replica in the primary directory. A replica acknowledges no record
 * until its placement is durable, so the node always knows what a missing directory held.
 */
export class Placements {
  /** The directories that the placement file covered when the node started. */
  readonly storedDirectoryIds: ReadonlySet<string>
  readonly #primary: LogContext
  readonly #dirs: readonly LogDir[]
  readonly #placements = new TopicPartitionMap<Placement>()
  readonly #removals: Removals
  /**
   * False until the broker has reported its lost replicas to the controller. Until then the
   * placement file is the only evidence of the loss, and must not be overwritten.
   */
  #isWritable = false
  #isDirty = true
  #pendingSave: Promise<void> | null = null

  constructor(primary: LogContext, dirs: readonly LogDir[], stored: PlacementFile | null) {
    this.storedDirectoryIds = new Set(stored?.directories.map(({ id }) => id))
    this.#primary = primary
    this.#dirs = dirs
    this.#removals = new Removals(primary, stored)
    for (const each of stored?.replicas ?? [])
      this.#add(each, dirs.find(({ id }) => id === each.directoryId) ?? null)
  }

  get(topicId: TopicId, partition: number): Placement | undefined {
    return this.#placements.get(topicId, partition)
  }

  all(): Placement[] {
    return [...this.#placements.values()]
  }

  add(topicId: TopicId, partition: number, dir: LogDir): Placement {
    this.markChanged()
    return this.#add({ topicId, partition, directoryId: dir.id, targetId: null, copyId: null }, dir)
  }

  #add(stored: StoredPlacement, dir: LogDir | null): Placement {
    const placement = {
      ...stored,
      dir: null,
      isDiskLost: dir === null,
      mayHaveLostRecords: dir === null,
      isRediscovered: false,
    }
    this.#placements.set(stored.topicId, stored.partition, placement)
    this.serveFrom(placement, dir)
    return placement
  }

  remove(placement: Placement): void {
    this.#placements.delete(placement.topicId, placement.partition)
    this.serveFrom(placement, null)
    this.markChanged()
  }

  removalOf(topicId: TopicId): Removal | undefined {
    return this.#removals.get(topicId)
  }

  rememberRemoval(topicId: TopicId, removal: Removal): void {
    if (this.#removals.get(topicId) === removal) return
    this.markChanged()
    // A directory that has just returned may have folders that are still to be removed.
    const isAnyOffline = this.#dirs.some(dir => !dir.isAvailable || dir.hasFailedBefore)
    this.#removals.add(topicId, removal, isAnyOffline)
  }

  /** A recovery of the quorum can bring a deleted topic back with the same id. */
  forgetDeletion(topicId: TopicId): void {
    if (this.#removals.get(topicId) !== 'delete') return
    this.#removals.delete(topicId)
    this.markChanged()
  }

  /** Sets the directory that serves the replica, in memory only. `commit` makes it permanent. */
  serveFrom(placement: Placement, dir: LogDir | null): void {
    if (placement.dir !== null) placement.dir.replicaCount--
    if (dir !== null) dir.replicaCount++
    placement.dir = dir
  }

  /** Makes the serving directory the one that a restart uses, as of the next save. */
  commit(placement: Placement): void {
    const { dir, directoryId } = placement
    if (dir === null || dir.id === directoryId) return
    if (placement.copyId === dir.id) placement.copyId = directoryId
    if (placement.targetId === dir.id) placement.targetId = null
    placement.directoryId = dir.id
    placement.isDiskLost = false
    this.markChanged()
  }

  markChanged(): void {
    if (!this.#isDirty) this.#primary.schedule(saveDelayMs, () => void this.save())
    this.#isDirty = true
  }

  /** Call this once the broker's registration has reported the losses. */
  enableWrites(): void {
    this.#isWritable = true
    void this.save()
  }

  /**
   * Resolves when all changes are durable, or returns null if they already are. A failed write
   * stops the node, and the promise then never resolves.
   */
  save(): Promise<void> | null {
    const primary = this.#primary
    if (!this.#isDirty || !this.#isWritable) return this.#pendingSave
    this.#isDirty = false
    const path = `${primary.directory}/${placementFileName}`
    const directories = this.#dirs.map(dir => ({
      id: dir.id,
      path: dir.path,
      hasFailed: dir.failure !== null,
    }))
    const file = { directories, replicas: this.all(), removals: this.#removals.recent }
    const archive = this.#removals.takeChangedArchive()
    try {
      if (archive !== null) {
        primary.disk.replaceFile(this.#removals.archivePath, archive)
        primary.disk.inOrder(path, this.#removals.archivePath)
      }
      primary.disk.replaceFile(path, formatPlacementFile(file))
    } catch (error) {
      primary.fail(error, path)
    }
    const saved = primary.disk.settled(path).then(async () => {
      if (primary.failed !== null) await new Promise(() => {})
      if (this.#pendingSave === saved) this.#pendingSave = null
    })
    return (this.#pendingSave = saved)
  }
}
