/**
 * Ties an action to its preview, like an ETag. The check and the action are separate Kafka
 * requests, so a change in the milliseconds between them is not detected.
 */
import { hash } from 'node:crypto'
import { HttpError } from './http-error.ts'
import { jsonText } from './http-messages.ts'
import type { Preview } from './route.ts'

export const basisDigest = ({ basis, sentences, warnings = [] }: Preview): string =>
  hash('sha256', jsonText(basis ? [basis.state] : [sentences, warnings]), 'base64url')

/** Throws unless `current` has the basis of the preview that the user has seen. */
export function requireSameBasis(current: Preview, previewedDigest: string): void {
  if (basisDigest(current) === previewedDigest) return
  throw new HttpError(
    412,
    `${current.basis?.subject ?? 'The effect of this action'} has changed since the preview, so ` +
      'nothing was applied. Review the new preview before you try again.',
  )
}
