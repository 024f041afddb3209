/**
 * Ties an action to its preview, like an ETag. The check and the action are separate Kafka
 * requests, so a change in the milliseconds between them is not detected.
 */
import { hash } from 'node:crypto'
import { HttpError } from './http-error.ts'
import { jsonText } from './http-messages.ts'
import type { Preview } from './route.ts'

const digestOf = (value: unknown): string => hash('sha256', jsonText([value]), 'base64url')

/** Items have 60 bits each, so that the digests of 380,000 fit in a request body of 4 MiB. */
const itemDigestLength = 10

function digestsOf({ basis, sentences, warnings = [] }: Preview): string[] {
  if (basis === undefined) return [digestOf([sentences, warnings])]
  if ('state' in basis) return [digestOf(basis.state)]
  return basis.items.map(item => digestOf(item).slice(0, itemDigestLength))
}

export const basisDigest = (preview: Preview): string => digestsOf(preview).join('.')

/** Throws unless `current` has the basis of the preview that the user has seen. */
export function requireSameBasis(current: Preview, previewedDigest: string): void {
  const previewed = new Set(previewedDigest.split('.'))
  if (digestsOf(current).every(digest => previewed.has(digest))) return
  throw new HttpError(
    412,
    `${current.basis?.subject ?? 'The effect of this action'} has changed since the preview, so ` +
      'nothing was applied. Review the new preview before you try again.',
  )
}
