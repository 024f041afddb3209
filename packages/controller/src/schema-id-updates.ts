/** Allocates schema IDs. The floor never decreases, so no ID is allocated twice (E1). */
import {
  type ControllerRequests,
  schemaIdRecords,
  schemaIdsOf,
  schemasLoadedRecords,
} from '@trimaran/metadata'
import { type Cluster, type Decision, failure, success } from './cluster.ts'

type Call = ControllerRequests['updateFeatures']

/**
 * How many IDs to skip when the topic loses records. Earlier releases, other registries and
 * mirroring tools assign IDs without raising the floor. A full registry has this many versions.
 */
const lossMargin = 100_000

export function updateSchemaIds(
  { image }: Cluster,
  {
    highestId,
    importedId,
    allocates,
    checkpoints,
    hasLoadedBackups,
  }: NonNullable<Call['request']['schemaIds']>,
): Decision<Call['response']> {
  // The floor and the topic may not have been restored yet.
  if (image.tier?.state === 'restoring') {
    const outcome = failure('COORDINATOR_LOAD_IN_PROGRESS', 'A restore is in progress.')
    return { records: [], response: { ...outcome, schemaIds: null } }
  }
  const { floor: storedFloor, gap, lostIdMax: storedLostIdMax, ...stored } = schemaIdsOf(image)
  const accepted = checkpoints.find(({ revision }) => revision === stored.revision)
  const hasLostMore = (accepted?.missingCount ?? 0) > stored.missingCount
  const margin = hasLostMore && stored.missingCount === 0 ? lossMargin : 0
  const usedIdMax = Math.max(storedFloor, highestId) + Math.max(gap, margin)
  const isNewLoss = gap > 0 || hasLostMore
  const ids = {
    floor: Math.max(usedIdMax, importedId) + Number(allocates),
    lostIdMax: isNewLoss ? usedIdMax : storedLostIdMax,
  }
  const checkpoint = accepted && { ...accepted, revision: stored.revision + 1 }
  return {
    records: [
      ...schemaIdRecords(image, { ...ids, ...checkpoint, gap: 0 }),
      ...(hasLoadedBackups ? schemasLoadedRecords(image) : []),
    ],
    response: { ...success, schemaIds: { ...ids, checkpoints: [stored] } },
  }
}
