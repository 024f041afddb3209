/**
 * UpdateFeatures v0–2: enables or disables the feature of a group type (KIP-584). Forwarded
 * to the controller. The response waits until every live broker has applied the new levels.
 *
 * - Updates are atomic. Any other feature can only be set to the level that it already has.
 * - No downgrade loses metadata, so safe and unsafe downgrades are equivalent.
 */
import { groupsFormatVersion, type CallOutcome, untilAllAreUpgraded } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { logChange } from '../admin/audit-log.ts'
import { awaitFormatVersion } from '../metadata/cluster-format.ts'
import { forwardChange } from '../admin/forward-change.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type Request = RequestOf<typeof apis.updateFeatures>

const upgradeTypes = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 }

export const updateFeatures = handler({
  api: apis.updateFeatures,
  versions: { min: 0, max: 2 },
  access: requireClusterAccess('alter'),
  handle: async (request, context: AdminContext) => {
    const { errorCode, errorMessage } = await update(request, context)
    const appliedUpdates = errorCode === errorCodes.NONE ? request.featureUpdates : []
    // Kafka returns the error code's name as the message of a successful update.
    const results = appliedUpdates.map(({ feature }) => ({
      feature,
      errorCode,
      errorMessage: 'NONE',
    }))
    return { errorCode, errorMessage, results }
  },
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null, results: [] }),
})

const invalid = (errorMessage: string): CallOutcome => ({
  errorCode: errorCodes.INVALID_UPDATE_VERSION,
  errorMessage,
})

async function update(
  { featureUpdates, validateOnly, timeoutMs }: Request,
  context: AdminContext,
): Promise<CallOutcome> {
  const unknownUpdate = featureUpdates.find(
    ({ upgradeType }) => !Object.values(upgradeTypes).includes(upgradeType),
  )
  if (unknownUpdate !== undefined)
    return invalid(`Unknown upgrade type ${unknownUpdate.upgradeType}; expected 1, 2 or 3.`)
  if (!(await awaitFormatVersion(context, groupsFormatVersion))) {
    return invalid(`No feature can be changed ${untilAllAreUpgraded}.`)
  }
  const updates = featureUpdates.map(each => ({
    name: each.feature,
    level: each.maxVersionLevel,
    allowsDowngrade: each.allowDowngrade || each.upgradeType !== upgradeTypes.upgrade,
  }))
  const waitMs = timeoutMs > 0 ? timeoutMs : context.config.requestTimeoutMs
  const forwarded = await forwardChange(
    context,
    'updateFeatures',
    { validateOnly, updates, schemaIds: null, formatVersion: 0 },
    waitMs,
  )
  const outcome = forwarded.kind === 'failed' ? forwarded : forwarded.response
  if (outcome.errorCode === errorCodes.NONE && !validateOnly) {
    logChange(
      context,
      'features updated',
      updates.map(({ name, level }) => `${name}=${level}`),
    )
    await context.propagation.waitForAllBrokers()
  }
  return outcome
}
