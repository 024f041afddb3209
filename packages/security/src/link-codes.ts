/**
 * The code in a link to the console. Whoever can read the key makes one without asking the node. It has its time, a
 * random part and a signature, so a link in a terminal's history or a container's log does not give the key away.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'

export const newSecret = (): string => randomBytes(32).toString('base64url')

const signatureOf = (key: string, signed: string): string =>
  createHmac('sha256', key).update(signed).digest('base64url').slice(0, 22)

export function newCode(key: string, nowMs = Date.now()): string {
  const signed = `${nowMs.toString(36)}.${randomBytes(6).toString('base64url')}`
  return `${signed}.${signatureOf(key, signed)}`
}

/** A browser does not send the fragment, so the code is in no proxy's log. */
export const linkOf = (url: string, key: string | null): string =>
  key === null ? `${url}/` : `${url}/#code=${newCode(key)}`

/** Returns when the code was made; null if it was not made with this key. */
export function madeMsOf(code: string, key: string): number | null {
  const [, signed = '', time = '', signature] = /^((\w+)\.[\w-]+)\.([\w-]{22})$/.exec(code) ?? []
  if (signature === undefined) return null
  const isSigned = timingSafeEqual(Buffer.from(signature), Buffer.from(signatureOf(key, signed)))
  return isSigned ? Number.parseInt(time, 36) : null
}
