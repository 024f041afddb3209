/** Has a partition's leader check its remote log or backup in the bucket of tiered storage. */
import type { NodeId, TopicId } from '@trimaran/common'
import { findingsMax, type SendVerify } from './partition-verifier.ts'
import type { ReplicaReport, UncheckedReason } from './report.ts'

/** Returns null if the node has put nothing of the partition into the bucket. */
export async function verifyBucket(
  send: SendVerify,
  nodeId: NodeId,
  name: { readonly topicId: TopicId; readonly partition: number },
): Promise<ReplicaReport | null> {
  const report: ReplicaReport = {
    nodeId,
    checkedBytes: 0,
    badRanges: [],
    badFiles: [],
    unchecked: null,
  }
  const { badRanges, badFiles } = report
  if (nodeId < 0) return { ...report, unchecked: { reason: 'offline', message: '' } }
  for (let fromOffset = 0, toOffset = Number.MAX_SAFE_INTEGER; fromOffset < toOffset;) {
    const request = { ...name, operation: 'checkBucket', fromOffset, toOffset, boundaries: [] }
    const response = await send(nodeId, request)
    if (typeof response === 'string')
      return { ...report, unchecked: { reason: response, message: '' } }
    const { state, message, nextOffset, endOffset } = response
    if (state === 'absent') return fromOffset === 0 ? null : report
    if (state !== 'online')
      return { ...report, unchecked: { reason: state as UncheckedReason, message } }
    report.checkedBytes += response.checkedBytes
    badRanges.push(...response.badRanges.slice(0, findingsMax - badRanges.length))
    badFiles.push(...response.badFiles.slice(0, findingsMax - badFiles.length))
    if (nextOffset < 0) break
    fromOffset = nextOffset
    // Uploads may be faster than the check.
    if (endOffset >= 0) toOffset = Math.min(toOffset, endOffset)
  }
  return report
}
