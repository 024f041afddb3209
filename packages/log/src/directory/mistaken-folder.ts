import { LogFiles } from '../recovery/log-files.ts'
import {
  formatStrayNote,
  parseStrayName,
  parseStrayNote,
  type StrayNote,
  strayNoteFileName,
} from '../set-aside/stray-note.ts'
import type { LogContext } from './context.ts'
import { partitionDirectoryName } from './file-names.ts'
import type { FormerLife } from './former-life.ts'
import type { ListedLog } from './inventory-file.ts'

/**
 * Earlier releases served the first folder with a partition's topic id, even if it was a copy, and
 * quarantined the original. The original returns if the copy has received no records since.
 * Otherwise clients and replicas rely on the copy's offsets, so it takes the partition's name, and
 * what only the original has is reported as lost until `trimaran strays restore` appends it.
 */
export function repairMistakenFolder(
  context: LogContext,
  former: FormerLife,
  { served, original }: { readonly served: ListedLog; readonly original: ListedLog },
): void {
  const { disk, directory, logEvent } = context
  const pathOf = ({ topicName, partition }: ListedLog): string =>
    `${directory}/${partitionDirectoryName(topicName, partition)}`
  const path = pathOf(original)
  former.forget(served)
  if (disk.exists(path) || !disk.exists(pathOf(served))) return
  const copy = new LogFiles(disk, pathOf(served))
  const stray = findQuarantined(context, original)
  const isOriginalComplete = stray?.files.continues(copy) === true
  const from = isOriginalComplete ? stray.files.directory : copy.directory
  if (!isOriginalComplete) {
    if (stray !== null && !copy.continues(stray.files)) {
      const note = formatStrayNote({ ...stray.note, reason: 'cut' })
      disk.replaceFile(`${stray.files.directory}/${strayNoteFileName}`, note)
    }
    former.replace({ ...served, topicName: original.topicName })
  }
  disk.inOrder(from)
  disk.rename(from, path)
  disk.queueDirectorySync(directory)
  if (isOriginalComplete) disk.removeFile(`${path}/${strayNoteFileName}`)
  former.distrust(original)
  logEvent('warn', 'partition was served from a folder with another name', {
    served: copy.directory,
    from,
    path,
    hint: 'the name is corrected. If `trimaran strays` lists a loss, run `trimaran strays restore`',
  })
}

function findQuarantined(
  { disk, directory }: LogContext,
  { topicId, topicName, partition }: ListedLog,
): { readonly files: LogFiles; readonly note: StrayNote } | null {
  for (const name of disk.list(directory)) {
    const named = parseStrayName(name)
    const notePath = `${directory}/${name}/${strayNoteFileName}`
    if (named?.topicId !== topicId || named.partition !== partition) continue
    if (!disk.exists(notePath)) continue
    const note = parseStrayNote(disk.readFile(notePath), { ...named, sizeBytes: null })
    if (note.reason === 'replaced' && note.topic === topicName && note.restoredAtMs === null)
      return { files: new LogFiles(disk, `${directory}/${name}`), note }
  }
  return null
}
