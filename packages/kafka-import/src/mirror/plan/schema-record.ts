/**
 * Records on the target that a migration includes schemas. Otherwise a command without the registry
 * options would move records whose newest schemas stay behind.
 */
import { RetriableError } from '@trimaran/client'
import type { MirrorContext } from '../context.ts'
import { decodeDetails, encodeDetails } from '../cutover/details.ts'
import { alterMirrors, describeMirrors, MirrorConflictError } from '../target-state.ts'

async function mirrorsOfSource({ source, target }: MirrorContext) {
  const { clusterId } = await source.metadata([])
  return (await describeMirrors(target)).filter(each => each.sourceClusterId === (clusterId ?? ''))
}

export const includesSchemas = async (context: MirrorContext): Promise<boolean> =>
  (await mirrorsOfSource(context)).some(each => decodeDetails(each.details).copiesSchemas)

export const recordSchemaCopy = (context: MirrorContext): Promise<unknown> =>
  context.target.retry(async () => {
    const changes = (await mirrorsOfSource(context)).flatMap(mirror => {
      const details = decodeDetails(mirror.details)
      if (mirror.state !== 'mirroring' || details.copiesSchemas) return []
      // The new revision also stops a running promotion that would skip the schemas.
      return { ...mirror, details: encodeDetails({ ...details, copiesSchemas: true }) }
    })
    if (changes.length === 0) return
    await alterMirrors(context.target, changes).catch((error: unknown) => {
      throw error instanceof MirrorConflictError ? new RetriableError(error.message, true) : error
    })
  })
