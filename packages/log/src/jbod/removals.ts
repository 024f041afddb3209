import type { TopicId } from '@trimaran/common'
import type { LogContext } from '../directory/context.ts'
import { formatCheckedJson, parseCheckedJson } from './checked-json.ts'
import type { PlacementFile, Removal } from './placement-file.ts'

/** At 36 B each, these add 36 kB to every write of the placement file. */
const recentCountMax = 1_000
/** The archive has up to 3.6 MB, and is rewritten once per `recentCountMax` removals. */
const archivedCountMax = 100_000

type Entries = NonNullable<PlacementFile['removals']>

/**
 * The topics of which an absent directory may still have folders. The latest are stored in the
 * placement file. Older ones are archived in a separate file, but only while a directory is
 * offline. A forgotten removal is safe: its folders are quarantined instead of deleted.
 */
export class Removals {
  readonly archivePath: string
  readonly #recent: Map<TopicId, Removal>
  #archived = new Map<TopicId, Removal>()
  #isArchiveDirty = false

  constructor(
    { disk, directory, logEvent }: Pick<LogContext, 'disk' | 'directory' | 'logEvent'>,
    stored: PlacementFile | null,
  ) {
    const path = (this.archivePath = `${directory}/replica-removals`)
    this.#recent = new Map(stored?.removals)
    if (!disk.exists(path)) return
    const archive = parseCheckedJson(disk.readFile(path)) as { removals: Entries } | null
    if (archive === null) logEvent('warn', 'corrupt list of removed topics is reset', { path })
    // An archive without the removals of its placement file is left from an earlier setup.
    if (archive === null || stored?.removals === undefined) this.#isArchiveDirty = true
    else this.#archived = new Map(archive.removals)
  }

  get recent(): Entries {
    return [...this.#recent]
  }

  get(topicId: TopicId): Removal | undefined {
    return this.#recent.get(topicId) ?? this.#archived.get(topicId)
  }

  add(topicId: TopicId, removal: Removal, isAnyOffline: boolean): void {
    this.#recent.set(topicId, removal)
    if (this.#recent.size <= recentCountMax) return
    this.#isArchiveDirty ||= isAnyOffline || this.#archived.size > 0
    if (isAnyOffline) {
      this.#archived = new Map([...this.#archived, ...this.#recent].slice(-archivedCountMax))
      return this.#recent.clear()
    }
    this.#archived.clear()
    const [oldest = topicId] = this.#recent.keys()
    this.#recent.delete(oldest)
  }

  delete(topicId: TopicId): void {
    this.#recent.delete(topicId)
    if (this.#archived.delete(topicId)) this.#isArchiveDirty = true
  }

  /** Returns the archive's content, or null if it has not changed since the last call. */
  takeChangedArchive(): Uint8Array | null {
    if (!this.#isArchiveDirty) return null
    this.#isArchiveDirty = false
    return formatCheckedJson({ removals: [...this.#archived] })
  }
}
