/** Identifies the disk or log directory that a journal event concerns, and names it in messages. */
import type { NodeId } from '@trimaran/common'
import { affectedNodeOf, type HistoryEvent } from './history/node-outages.ts'
import { abbreviatedList, capitalizeFirst, displayName, formatNodeList } from './format.ts'

export interface NodeDisk {
  readonly node: NodeId
  /** The log directory; null on a node that has only one. */
  readonly path: string | null
}

export interface OfflineLogDir extends NodeDisk {
  /** Null if only the controller's event is available. */
  readonly id: string | null
  readonly isHung: boolean
}

const pathLengthMax = 200

export const displayPath = (path: string): string => displayName(path, pathLengthMax)

export function diskOf(event: HistoryEvent): NodeDisk {
  const { logDirectory } = event.facts as { readonly logDirectory?: unknown }
  return {
    node: affectedNodeOf(event),
    path: typeof logDirectory === 'string' ? logDirectory : null,
  }
}

export const includesDisk = (disks: readonly NodeDisk[], { node, path }: NodeDisk): boolean =>
  disks.some(each => each.node === node && each.path === path)

export const diskName = ({ node, path }: NodeDisk): string =>
  `${path === null ? 'the disk' : `log directory ${displayPath(path)}`} of node ${node}`

/** Returns a sentence such as `The disks of nodes 1 and 2 are full.` */
export function diskStateText(disks: readonly NodeDisk[], state: string): string {
  const subject =
    disks.length > 1 && disks.every(({ path }) => path === null)
      ? `the disks of ${formatNodeList(disks.map(({ node }) => node))}`
      : abbreviatedList(disks.map(diskName))
  return `${capitalizeFirst(subject)} ${disks.length === 1 ? 'is' : 'are'} ${state}.`
}
