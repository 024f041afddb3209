import type { AdminContext } from '../dispatch/context.ts'

/**
 * Resolves with true if the cluster's metadata format version is at least `version`. Waits briefly,
 * since a newly started cluster may still be upgrading its format version.
 */
export async function awaitFormatVersion(context: AdminContext, version: number): Promise<boolean> {
  await context.imageWaiters.waitUntil(({ formatVersion }) => formatVersion >= version)
  return context.image().formatVersion >= version
}
