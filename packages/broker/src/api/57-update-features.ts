/**
 * UpdateFeatures v0–2: turns `group.version` and `share.version` on and off (KIP-584). Forwarded to the controller, and
 * answered when every live broker acts on the new levels.
 *
 * - All updates are made, or none. The other features take only the level that they have.
 * - No downgrade loses metadata, so the safe and the unsafe kind are the same.
 */
import { groupsFormatVersion, type Outcome, untilAllAreUpgraded } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { needsCluster } from '../access/rules.ts'
import { logChange } from './audit-log.ts'
import { reachesFormat } from './cluster-format.ts'
import { forwardChange } from './forward-change.ts'
import { type AdminContext, handler } from './handler.ts'

type Request = RequestOf<typeof apis.updateFeatures>

const upgradeTypes = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 }

export const updateFeatures = handler({
  api: apis.updateFeatures,
  versions: { min: 0, max: 2 },
  access: needsCluster('alter'),
  handle: async (request, context: AdminContext) => {
    const { errorCode, errorMessage } = await update(request, context)
    const done = errorCode === errorCodes.NONE ? request.featureUpdates : []
    // Kafka has the name of the code as the message of a feature that was updated.
    const results = done.map(({ feature }) => ({ feature, errorCode, errorMessage: 'NONE' }))
    return { errorCode, errorMessage, results }
  },
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null, results: [] }),
})

const invalid = (errorMessage: string): Outcome => ({
  errorCode: errorCodes.INVALID_UPDATE_VERSION,
  errorMessage,
})

async function update(
  { featureUpdates, validateOnly, timeoutMs }: Request,
  context: AdminContext,
): Promise<Outcome> {
  const odd = featureUpdates.find(
    ({ upgradeType }) => !Object.values(upgradeTypes).includes(upgradeType),
  )
  if (odd !== undefined)
    return invalid(`There is no upgrade type ${odd.upgradeType}; the types are 1, 2 and 3.`)
  if (!(await reachesFormat(context, groupsFormatVersion))) {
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
    { validateOnly, updates },
    waitMs,
  )
  const outcome = forwarded.kind === 'failed' ? forwarded : forwarded.response
  if (outcome.errorCode === errorCodes.NONE && !validateOnly) {
    logChange(
      context,
      'features updated',
      updates.map(({ name, level }) => `${name}=${level}`),
    )
    await context.propagation.wait()
  }
  return outcome
}
