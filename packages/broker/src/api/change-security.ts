import { securityFormatVersion, securityNotInFormat } from '@trimaran/metadata'
import type { ControllerRequests, Image, Outcome, SecurityCall } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { forwardChange } from './forward-change.ts'
import type { AdminContext } from './handler.ts'

type Changed<K extends SecurityCall> =
  | { readonly response: ControllerRequests[K]['response'] }
  /** The request has failed as a whole. */
  | { readonly failure: Outcome }

const hasFormat = (image: Image): boolean => image.formatVersion >= securityFormatVersion

/**
 * Has the controller write security records, and resolves when every live broker acts on them. A controller of format 1
 * would never answer, so it is not asked. A cluster that has just started gets a moment to raise its format.
 */
export async function changeSecurity<K extends SecurityCall>(
  context: AdminContext,
  kind: K,
  request: ControllerRequests[K]['request'],
): Promise<Changed<K>> {
  if (!hasFormat(context.image())) await context.imageWaiters.until(hasFormat)
  if (!hasFormat(context.image())) {
    return {
      failure: { errorCode: errorCodes.UNSUPPORTED_VERSION, errorMessage: securityNotInFormat },
    }
  }
  const forwarded = await forwardChange(context, kind, request, context.config.requestTimeoutMs)
  const { errorCode, errorMessage }: Outcome =
    forwarded.kind === 'failed' ? forwarded : forwarded.response
  if (forwarded.kind === 'failed' || errorCode !== errorCodes.NONE)
    return { failure: { errorCode, errorMessage } }
  await context.propagation.wait()
  return { response: forwarded.response }
}
