import { ObjectStoreError } from '@trimaran/common/object-store'
import { errorCodes, type privateApis, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { isOperationalError } from '@trimaran/tiering/operational-error'
import { confirmMove, isMoveUnconfirmed } from '@trimaran/tiering/ownership/moves'
import { forkTier, planTakeover, takeOverTiers } from '@trimaran/tiering/ownership/takeover'
import { activeTier } from '@trimaran/tiering/ownership/tier-updates'
import { logChange } from '../admin/audit-log.ts'
import type { HandlerContext } from '../dispatch/context.ts'

type Response = ResponseOf<typeof privateApis.alterTier>
type Result = Partial<Response> & Pick<Response, 'errorCode'>

const invalid = (errorMessage: string): Result => ({
  errorCode: errorCodes.INVALID_REQUEST,
  errorMessage,
})

/**
 * Serves AlterTier, which resolves a conflict between two clusters that use the same tier (a
 * cluster's key prefix in the bucket). `fork` makes this cluster write under a new prefix, and
 * `takeOver` makes it the owner of the existing data. `confirmMove` states that a copied cluster
 * has replaced its original. Without `expectedTierId`, the request is a dry run.
 */
export async function handleAlterTier(
  { operation, expectedTierId, force = false }: RequestOf<typeof privateApis.alterTier>,
  handlerContext: HandlerContext,
): Promise<Result> {
  if (!['confirmMove', 'fork', 'takeOver'].includes(operation))
    return invalid('The operation must be confirmMove, fork or takeOver.')
  const { tiering } = handlerContext.replicas
  if (!tiering) return invalid(`Tiered storage is disabled on broker ${handlerContext.nodeId}.`)
  const { context, ownership } = tiering
  try {
    let targets: Response['targets'] = []
    let needsConfirmation = false
    if (expectedTierId === null) {
      if (operation === 'takeOver') targets = await planTakeover(context)
      if (operation === 'confirmMove')
        needsConfirmation = await isMoveUnconfirmed(context, ownership)
    } else if (operation === 'confirmMove') {
      await confirmMove(context, ownership, expectedTierId)
      logChange(handlerContext, 'tier move confirmed', [expectedTierId])
    } else if (operation === 'fork') {
      const newTierId = await forkTier(context, expectedTierId)
      logChange(handlerContext, 'tier forked', [expectedTierId], { newTierId })
    } else {
      targets = await takeOverTiers(context, expectedTierId, { force })
      logChange(
        handlerContext,
        'tiers taken over',
        targets.map(({ tierId }) => tierId),
        { force },
      )
    }
    if (expectedTierId !== null) await handlerContext.propagation.waitForAllBrokers()
    const { location } = context.store
    return {
      errorCode: errorCodes.NONE,
      location,
      tierId: activeTier(context).id,
      targets,
      needsConfirmation,
    }
  } catch (error) {
    if (!isOperationalError(error)) throw error
    const code = error instanceof ObjectStoreError ? 'KAFKA_STORAGE_ERROR' : 'UNKNOWN_SERVER_ERROR'
    return { errorCode: errorCodes[code], errorMessage: (error as Error).message }
  }
}
