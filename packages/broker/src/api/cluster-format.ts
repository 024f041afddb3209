import type { AdminContext } from './handler.ts'

/**
 * Resolves with whether all nodes support this metadata format. Check it before using RPCs
 * introduced with the format, because an older controller never responds to them. Waits briefly,
 * since a newly started cluster may still be raising its format.
 */
export async function awaitFormatVersion(context: AdminContext, version: number): Promise<boolean> {
  await context.imageWaiters.until(({ formatVersion }) => formatVersion >= version)
  return context.image().formatVersion >= version
}
