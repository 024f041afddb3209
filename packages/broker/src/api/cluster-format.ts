import type { AdminContext } from './handler.ts'

/**
 * Resolves with whether all nodes read this format of the metadata. A controller of an earlier format would never answer
 * the calls that came with it, so it must not be asked. A cluster that has just started gets a moment to raise its format.
 */
export async function reachesFormat(context: AdminContext, version: number): Promise<boolean> {
  await context.imageWaiters.until(({ formatVersion }) => formatVersion >= version)
  return context.image().formatVersion >= version
}
