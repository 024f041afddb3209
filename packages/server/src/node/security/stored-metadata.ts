import {
  decodeRecords,
  Delta,
  emptyImage,
  type Image,
  type MetadataRecord,
} from '@trimaran/metadata'
import type { DurableState } from '@trimaran/raft'
import type { ClusterNode } from '../../node.ts'

/**
 * Returns a getter for the metadata against which inter-node links verify SCRAM users. A restarted
 * node applies its log only when a leader confirms it, but electing a leader needs authenticated
 * links. Until the node has caught up, the users are therefore read from its stored log. That log
 * is replayed lazily, when a peer authenticates as a user whose password is not in this node's
 * configuration.
 */
export function metadataForLinks(
  durable: DurableState,
  node: Pick<ClusterNode, 'image' | 'raft'>,
): () => Image {
  const endOffset = durable.logStartOffset + durable.entries.length
  let stored: Image | null = null
  return () => {
    // New handshakes wait while a snapshot loads. One that began earlier gets no users, so that it
    // cannot accept a credential that the snapshot revokes.
    if (node.raft.isLoadingSnapshot) return emptyImage
    return node.image.endOffset >= endOffset || node.raft.status.hasCaughtUp
      ? node.image
      : (stored ??= storedScramUsers(durable, node.image))
  }
}

/** `applied` includes the stored snapshot, which therefore need not be decoded again. */
function storedScramUsers({ entries, logStartOffset }: DurableState, applied: Image): Image {
  const { scramCredentials, scramDecoyKey, endOffset } = applied
  const delta = new Delta({ ...emptyImage, scramCredentials, scramDecoyKey })
  for (const { kind, payload } of entries.slice(endOffset - logStartOffset)) {
    if (kind !== 'data') continue
    for (const record of decodeRecords(payload))
      if (changesScramUsers(record, delta.view)) delta.replay(record)
  }
  return delta.apply(0)
}

function changesScramUsers(record: MetadataRecord, { scramCredentials }: Image): boolean {
  // The leader may have replaced the uncommitted entry that added the credential.
  if (record.kind === 'removeScramCredential')
    return scramCredentials.get(record.user)?.has(record.mechanism) === true
  return record.kind === 'scramCredential' || record.kind === 'scramDecoyKey'
}
