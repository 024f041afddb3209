import { securityFormatVersion, securityUnsupportedMessage } from '@trimaran/metadata'
import type { ControllerRequests, CallOutcome, SecurityCall } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { awaitFormatVersion } from '../metadata/cluster-format.ts'
import { forwardChange } from './forward-change.ts'
import type { AdminContext, HandlerContext } from '../dispatch/context.ts'

type ChangeResult<K extends SecurityCall> =
  | { readonly response: ControllerRequests[K]['response'] }
  /** The request has failed as a whole. */
  | { readonly failure: CallOutcome }

/**
 * Forwards a change of ACLs, SCRAM credentials, delegation tokens or quotas to the controller, and
 * resolves once every live broker has applied it. With tiered storage, a change that may revoke
 * access is also backed up first.
 */
export async function changeSecurity<K extends SecurityCall>(
  context: AdminContext | HandlerContext,
  kind: K,
  request: ControllerRequests[K]['request'],
  { mayRevoke = false } = {},
): Promise<ChangeResult<K>> {
  const isFormatSupported = context.image().formatVersion >= securityFormatVersion
  if (!isFormatSupported && !(await awaitFormatVersion(context, securityFormatVersion))) {
    return {
      failure: {
        errorCode: errorCodes.UNSUPPORTED_VERSION,
        errorMessage: securityUnsupportedMessage,
      },
    }
  }
  const forwarded = await forwardChange(context, kind, request, context.config.requestTimeoutMs)
  const { errorCode, errorMessage }: CallOutcome =
    forwarded.kind === 'failed' ? forwarded : forwarded.response
  if (forwarded.kind === 'failed' || errorCode !== errorCodes.NONE)
    return { failure: { errorCode, errorMessage } }
  await context.propagation.waitForAllBrokers()
  if (mayRevoke && 'replicas' in context) await context.replicas.tiering?.backups.backUpRevocation()
  return { response: forwarded.response }
}
