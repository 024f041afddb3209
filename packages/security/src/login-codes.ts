/**
 * Signed codes that log a user in to the web console through a link. Anyone who can read the
 * console key (the secret in a node's `console.key` file) can create a code without contacting the
 * node. A code consists of a timestamp, a nonce and a signature, so a link in shell history or a
 * container log does not reveal the key.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'

export const generateSecret = (): string => randomBytes(32).toString('base64url')

const computeSignature = (key: string, signed: string): string =>
  createHmac('sha256', key).update(signed).digest('base64url').slice(0, 22)

export function createLoginCode(key: string, nowMs = Date.now()): string {
  const signed = `${nowMs.toString(36)}.${randomBytes(6).toString('base64url')}`
  return `${signed}.${computeSignature(key, signed)}`
}

/** Browsers do not send the URL fragment, so the code never appears in proxy logs. */
export const createLoginLink = (url: string, key: string | null): string =>
  key === null ? `${url}/` : `${url}/#code=${createLoginCode(key)}`

/** Returns the code's creation time; null if it was not signed with this key. */
export function verifiedCreationMs(code: string, key: string): number | null {
  const [, signed = '', time = '', signature] = /^((\w+)\.[\w-]+)\.([\w-]{22})$/.exec(code) ?? []
  if (signature === undefined) return null
  const isSigned = timingSafeEqual(
    Buffer.from(signature),
    Buffer.from(computeSignature(key, signed)),
  )
  return isSigned ? Number.parseInt(time, 36) : null
}
