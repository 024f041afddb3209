import { untilAllAreUpgraded } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { forward } from '../admin/forward.ts'
import type { AdminContext } from '../dispatch/context.ts'

/**
 * Resolves with true if the cluster's metadata format version is at least `version`, which means
 * that all nodes support it. Check it before using RPCs introduced with the format, because an
 * older controller never responds to them. Waits briefly, since a newly started cluster may still
 * be upgrading its format version.
 */
export async function awaitFormatVersion(context: AdminContext, version: number): Promise<boolean> {
  await context.imageWaiters.waitUntil(({ formatVersion }) => formatVersion >= version)
  return context.image().formatVersion >= version
}

/**
 * Returns an error unless the active controller supports the format `version`, which the cluster
 * need not use yet. An older controller would never respond to the RPCs introduced with it.
 */
export async function checkControllerFormat(
  context: AdminContext,
  version: number,
  feature: string,
  timeoutMs: number,
): Promise<{ errorCode: number; errorMessage: string } | null> {
  if (context.image().formatVersion >= version) return null
  const quorum = await forward(context.controller, 'describeQuorum', { isLocal: false }, timeoutMs)
  if (quorum.kind === 'failed')
    return { errorCode: quorum.errorCode, errorMessage: quorum.errorMessage }
  const { voters, leaderId } = quorum.response
  if (!voters.some(each => each.nodeId === leaderId && each.formatVersion < version)) return null
  return {
    errorCode: errorCodes.UNSUPPORTED_VERSION,
    errorMessage: `${feature} are unavailable ${untilAllAreUpgraded}.`,
  }
}
