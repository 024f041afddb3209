import { emptyImage, type Image, MetadataLoader } from '@trimaran/metadata'
import type { DurableState } from '@trimaran/raft'
import type { ClusterNode } from '../node.ts'

/**
 * Returns the metadata against which the links verify SCRAM users. A restarted node applies its log
 * only when a leader confirms it, and an election needs links. Until then the stored log is used.
 * It is replayed only if a peer authenticates as a user whose password this node does not have.
 */
export function metadataForLinks(
  durable: DurableState,
  node: Pick<ClusterNode, 'image' | 'raft'>,
): () => Image {
  const endOffset = durable.logStartOffset + durable.entries.length
  let stored: Image | null = null
  return () =>
    node.image.endOffset >= endOffset || node.raft.status.hasCaughtUp
      ? node.image
      : (stored ??= storedScramUsers(durable, endOffset))
}

function storedScramUsers(durable: DurableState, endOffset: number): Image {
  const { snapshot, entries, logStartOffset } = durable
  const loader = new MetadataLoader({ publishers: [] })
  if (snapshot !== null) loader.snapshotLoaded(snapshot.state, snapshot.id.endOffset)
  const data = entries.flatMap(({ kind, payload }, at) =>
    kind === 'data' ? [{ offset: logStartOffset + at, payload }] : [],
  )
  loader.committed(data, endOffset)
  const { scramCredentials, scramDecoyKey } = loader.image
  return { ...emptyImage, scramCredentials, scramDecoyKey }
}
