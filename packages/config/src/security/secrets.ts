import { readFile } from 'node:fs/promises'
import { decodeTextFile } from '@trimaran/common/text-file'
import { hasPlaceholder } from '@trimaran/security/config-providers'
import { splitList } from '../network/listeners.ts'
import { badConfig } from '../notices.ts'

/** The minimum length of a secret. It must be long, because guesses are not rate limited. */
const lengthMin = 16

const fileKeys = { 'http.token': 'http.token.file', 'node.link.secret': 'node.link.secret.file' }
type SecretKey = keyof typeof fileKeys

export const hasSecret = (properties: ReadonlyMap<string, string>, key: SecretKey): boolean =>
  [key, fileKeys[key]].some(each => (properties.get(each) ?? '') !== '')

/**
 * Returns the value of `key`, or the lines of the file in `key.file`; empty if neither is set.
 * Throws BAD_CONFIG.
 */
export async function readSecrets(
  properties: ReadonlyMap<string, string>,
  key: SecretKey,
): Promise<readonly string[]> {
  if (!hasSecret(properties, key)) return []
  const [value = '', path = ''] = [properties.get(key), properties.get(fileKeys[key])]
  if (value !== '' && path !== '')
    throw badConfig(`${key} and ${key}.file are both set; keep one of them`)
  const secrets = path === '' ? [value.trim()] : splitList(await read(fileKeys[key], path), '\n')
  if (path !== '' && secrets.some(hasPlaceholder)) {
    throw badConfig(
      `${key}.file: ${path} contains a config provider reference, which is not resolved there; ` +
        `set ${key} to the reference instead`,
    )
  }
  if (secrets.length > 0 && secrets.every(({ length }) => length >= lengthMin)) return secrets
  const where = path === '' ? key : `${key}.file: ${path}`
  throw badConfig(
    `${where} needs a secret of ${lengthMin} characters or more; generate one with 'openssl rand -base64 32'`,
  )
}

async function read(key: string, path: string): Promise<string> {
  const bytes = await readFile(path).catch(({ code }: NodeJS.ErrnoException) => {
    throw badConfig(`${key}: cannot read ${path} (${code})`)
  })
  return decodeTextFile(bytes, `${key}: ${path}`, badConfig)
}
