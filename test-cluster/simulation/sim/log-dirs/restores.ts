import { must, type Uuid } from '@trimaran/common'
import { findOutdatedDirectories, readGenerationFile } from '@trimaran/log/generation-file'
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

/** Once a power loss would leave no disk outdated, the earlier restores explain nothing more. */
function endExcuses(disks: NodeDisks, primaryId: Uuid): void {
  if (!disks.all.some(({ mayBeOutdated }) => mayBeOutdated)) return
  const all = [
    toDirectory(primaryId, disks),
    ...disks.secondaries.map(each => toDirectory(each.id, each)),
  ]
  const files = all.map(readGenerationFile).flatMap(file => ('generations' in file ? file : []))
  if (files.length < all.length) return
  for (const [index, device] of [disks, ...disks.secondaries].entries()) {
    const own = must(files[index], 'each disk has a file')
    const id = own.directoryId
    // Another directory records a generation only after it is durable in its own.
    if (files.some(each => each !== own && each.generations[id] === own.generations[id]))
      device.mayBeOutdated = false
  }
}

/** Adds the `restored.log.dir.ids` that an operator sets after restoring some of a node's disks. */
export function acceptingRestores(
  properties: ReadonlyMap<string, string>,
  disks: NodeDisks,
  primaryId: Uuid,
): ReadonlyMap<string, string> {
  const mounted = disks.secondaries.filter(({ isMounted }) => isMounted)
  const all = [toDirectory(primaryId, disks), ...mounted.map(each => toDirectory(each.id, each))]
  const outdated = findOutdatedDirectories(all)
  if (outdated.length === 0 && mounted.length === disks.secondaries.length)
    endExcuses(disks, primaryId)
  const tokens = outdated
    .filter(({ id }) => all.some(each => each.id === id && each.mayBeOutdated))
    .map(({ restoreToken }) => restoreToken)
  if (tokens.length === 0) return properties
  return new Map([...properties, ['restored.log.dir.ids', tokens.join()]])
}
