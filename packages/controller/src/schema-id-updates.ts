/** Allocates schema IDs. The floor never decreases, so no ID is allocated twice (E1). */
import { type ControllerRequests, schemaIdRecords, schemaIdsOf } from '@trimaran/metadata'
import { type Cluster, type Decision, failure, success } from './cluster.ts'

type Call = ControllerRequests['updateFeatures']

export function updateSchemaIds(
  { image }: Cluster,
  { highestId, importedId, allocates, checkpoints }: NonNullable<Call['request']['schemaIds']>,
): Decision<Call['response']> {
  // The floor and the topic may not have been restored yet.
  if (image.tier?.state === 'restoring') {
    const outcome = failure('COORDINATOR_LOAD_IN_PROGRESS', 'A restore is in progress.')
    return { records: [], response: { ...outcome, schemaIds: null } }
  }
  const { floor: storedFloor, gap, lostIdMax: storedLostIdMax, ...stored } = schemaIdsOf(image)
  const usedIdMax = Math.max(storedFloor, highestId) + gap
  const accepted = checkpoints.find(({ revision }) => revision === stored.revision)
  const isNewLoss = gap > 0 || (accepted?.missingCount ?? 0) > stored.missingCount
  const ids = {
    floor: Math.max(usedIdMax, importedId) + Number(allocates),
    lostIdMax: isNewLoss ? usedIdMax : storedLostIdMax,
  }
  const checkpoint = accepted && { ...accepted, revision: stored.revision + 1 }
  return {
    records: schemaIdRecords(image, { ...ids, ...checkpoint, gap: 0 }),
    response: { ...success, schemaIds: { ...ids, checkpoints: [stored] } },
  }
}
