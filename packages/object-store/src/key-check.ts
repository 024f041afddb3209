import { ObjectStoreError } from '@trimaran/common/object-store'

/**
 * Keys come from manifests in the bucket, so they are untrusted. A key must not leave the prefix,
 * or name the directory store's hidden files.
 */
export function checkKey(key: string): void {
  if (key.split('/').every(name => /^[^.\\\p{Cc}][^\\\p{Cc}]*$/u.test(name))) return
  throw new ObjectStoreError('corrupt', `${JSON.stringify(key)} is not a valid object key`)
}

export function checkPrefix(prefix: string): void {
  if (prefix !== '') checkKey(prefix.replace(/\/$/, ''))
}
