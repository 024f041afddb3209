/**
 * Socket buffers refer to a file's pages after `sendfile`, even once the process has exited, so a
 * truncation in place could corrupt an unread response. The sent marker is an empty file whose name
 * has an offset above all records that were sent that way. It needs no sync, because no socket
 * survives a power loss.
 */
import type { Offset } from '@trimaran/common'
import { sentMarkerPrefix } from '../directory/file-names.ts'
import type { LogLocation } from './header-journal.ts'

const markerPath = ({ directory }: LogLocation, offset: Offset): string =>
  `${directory}/${sentMarkerPrefix}${offset}`

/** Returns 0 if nothing was sent. A correct `hint` saves listing the directory. */
export function sentEndOffset(log: LogLocation, hint: Offset = 0): Offset {
  const { disk } = log.context
  if (hint > 0 && disk.exists(markerPath(log, hint))) return hint
  const names = disk.list(log.directory).filter(name => name.startsWith(sentMarkerPrefix))
  return Math.max(0, ...names.map(name => Number(name.slice(sentMarkerPrefix.length)) || 0))
}

export function moveSentMarker(log: LogLocation, from: Offset, to: Offset): void {
  const { disk } = log.context
  if (from === 0) disk.open(markerPath(log, to), { create: true }).close()
  else if (to === 0) disk.removeFile(markerPath(log, from))
  else disk.rename(markerPath(log, from), markerPath(log, to))
}
