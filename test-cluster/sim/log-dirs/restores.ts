import type { Uuid } from '@trimaran/common'
import { findOutdatedDirectories } from '@trimaran/log/generation-file'
import type { Device } from '../device.ts'
import type { NodeDisks } from '../disk.ts'

const toDirectory = (id: Uuid, { path, logs, mayBeOutdated }: Device) => ({
  id,
  path,
  mayBeOutdated,
  disk: {
    exists: (file: string) => logs.exists(file),
    readFile: (file: string) => logs.content(file),
  },
})

/** Adds the `restored.log.dir.ids` that an operator sets after restoring some of a node's disks. */
export function acceptingRestores(
  properties: ReadonlyMap<string, string>,
  disks: NodeDisks,
  primaryId: Uuid,
): ReadonlyMap<string, string> {
  const mounted = disks.secondaries.filter(({ isMounted }) => isMounted)
  const all = [toDirectory(primaryId, disks), ...mounted.map(each => toDirectory(each.id, each))]
  const tokens = findOutdatedDirectories(all)
    .filter(({ id }) => all.some(each => each.id === id && each.mayBeOutdated))
    .map(({ restoreToken }) => restoreToken)
  if (tokens.length === 0) return properties
  return new Map([...properties, ['restored.log.dir.ids', tokens.join()]])
}
