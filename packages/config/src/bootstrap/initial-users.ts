/**
 * Parses SCRAM credentials in the format of `kafka-storage format --add-scram`. Error messages
 * never include a value.
 */
import { pbkdf2Sync, randomBytes } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  credentialProblem,
  type InitialSecurity,
  scramIterationsMax,
  scramIterationsMin,
} from '@trimaran/metadata'
import {
  scramAlgorithms,
  deriveScramKeys,
  type ScramMechanism,
  scramMechanismOf,
  scramMechanisms,
} from '@trimaran/protocol'
import { createHashing } from '@trimaran/runtime/hashing'
import { systemRandom } from '@trimaran/runtime/random'
import { badConfig } from '../notices.ts'

export type InitialCredential = InitialSecurity['credentials'][number]
type Reject = (reason: string) => never

const example = 'SCRAM-SHA-512=[name=admin,password=secret]'
const knownParts = [
  'name',
  'password',
  'iterations',
  'salt',
  'saltedpassword',
  'storedkey',
  'serverkey',
]
const keyBytes = { sha256: 32, sha512: 64 }
const saltBytes = 24

/**
 * Parses credentials separated by semicolons, commas or spaces. `source` is the key, for error
 * messages.
 */
export function parseCredentials(source: string, text: string): InitialCredential[] {
  return parseList(source, text, parseCredential)
}

/** Like `parseCredentials`, but returns the parts as written, and derives no keys. */
export function parseCredentialParts(source: string, text: string): ReadonlyMap<string, string>[] {
  return parseList(source, text, parseSyntax).map(({ parts }) => parts)
}

function parseList<T>(
  source: string,
  text: string,
  parse: (source: string, item: string) => T,
): T[] {
  const items = text
    .trim()
    .split(/(?<=\])[\s;,]+(?=SCRAM-[\w-]+=\[|$)/)
    .filter(item => item !== '')
  return items.map((item, index) => parse(`${source}, credential ${index + 1}`, item))
}

/** Returns the values of `--add-scram` and `-S` among the arguments of `kafka-storage format`. */
export const extractAddScramValues = (formatArguments: string): string[] =>
  [
    ...formatArguments.matchAll(
      /(?:^|\s)(?:--add-scram|-S)[\s=]+(["']?)(.*?(?:\]|$))\1(?=\s+-|\s*$)/gs,
    ),
  ].map(([, , value = '']) => value)

function parseSyntax(source: string, text: string) {
  const reject: Reject = reason => {
    throw badConfig(`${source}: ${reason}`)
  }
  const [, name, inner = ''] = /^([\w-]+)=\[(.*)\]$/s.exec(text.trim()) ?? []
  if (name === undefined) reject(`write it as ${example}`)
  if (!Object.hasOwn(scramMechanisms, name))
    reject('the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512')
  return { mechanism: name as ScramMechanism, parts: parseParts(inner, reject), reject }
}

/** Throws BAD_CONFIG. PBKDF2 blocks for a few milliseconds, so call this only at startup. */
export function parseCredential(source: string, text: string): InitialCredential {
  const { mechanism, parts, reject } = parseSyntax(source, text)
  const iterations = Number(parts.get('iterations') ?? scramIterationsMin)
  if (
    !Number.isInteger(iterations) ||
    iterations < scramIterationsMin ||
    iterations > scramIterationsMax
  ) {
    reject(`'iterations' must be between ${scramIterationsMin} and ${scramIterationsMax}`)
  }
  const credential = {
    name: parts.get('name') ?? reject("'name' is missing"),
    mechanism: scramMechanisms[mechanism],
    iterations,
    ...deriveKeys(mechanism, iterations, parts, reject),
  }
  const problem = credentialProblem(credential)
  return problem === null ? credential : reject(problem)
}

/**
 * As in Kafka, there is no escaping. A quoted value ends at the first double quote that is followed
 * by a comma or the end of the text.
 */
function parseParts(text: string, reject: Reject): ReadonlyMap<string, string> {
  const parts = new Map<string, string>()
  const part = /\s*(\w+)=(?:"(.*?)"|([^,]*))(?:,|$)/sy
  while (part.lastIndex < text.length) {
    const [, key = '', quoted, bare = ''] = part.exec(text) ?? []
    if (!knownParts.includes(key)) {
      reject(
        `part ${parts.size + 1} is not one of ${knownParts.join('=, ')}=; put a value with a comma in double quotes`,
      )
    }
    if (parts.has(key)) reject(`'${key}' is given twice`)
    parts.set(key, quoted ?? bare)
  }
  return parts
}

function deriveKeys(
  mechanism: ScramMechanism,
  iterations: number,
  parts: ReadonlyMap<string, string>,
  reject: Reject,
): Pick<InitialCredential, 'salt' | 'storedKey' | 'serverKey'> {
  const algorithm = scramAlgorithms[mechanism]
  const decodeBase64 = (key: string): Uint8Array => {
    const text =
      parts.get(key) ?? reject(`'${key}' is missing; it is needed unless 'password' is given`)
    if (!/^[A-Za-z0-9+/]+={0,2}$/.test(text)) reject(`'${key}' is not base64`)
    return Buffer.from(text, 'base64')
  }
  const decodeKey = (key: string): Uint8Array => {
    const bytes = decodeBase64(key)
    return bytes.length === keyBytes[algorithm]
      ? bytes
      : reject(`'${key}' must be ${keyBytes[algorithm]} bytes long for ${mechanism}`)
  }
  const password = parts.get('password')
  if (password === '') reject("'password' is empty")
  if (['password', 'saltedpassword', 'storedkey'].filter(key => parts.has(key)).length !== 1) {
    reject("specify exactly one of 'password' and 'saltedpassword'")
  }
  const salt =
    password !== undefined && !parts.has('salt') ? randomBytes(saltBytes) : decodeBase64('salt')
  if (parts.has('storedkey') || parts.has('serverkey')) {
    return { salt, storedKey: decodeKey('storedkey'), serverKey: decodeKey('serverkey') }
  }
  const salted =
    password === undefined
      ? decodeKey('saltedpassword')
      : pbkdf2Sync(password, salt, iterations, keyBytes[algorithm], algorithm)
  return { salt, ...deriveScramKeys(createHashing(systemRandom()), mechanism, salted) }
}

/** Formats a credential, with its derived keys in place of a password. */
export function formatCredential(credential: InitialCredential): string {
  const { name, mechanism, iterations, salt, storedKey, serverKey } = credential
  const [saltText, stored, server] = [salt, storedKey, serverKey].map(bytes =>
    Buffer.from(bytes).toString('base64'),
  )
  return `${scramMechanismOf(mechanism)}=[name="${name}",iterations=${iterations},salt=${saltText},storedkey=${stored},serverkey=${server}]`
}

/** Formats a credential for a password that may contain any character. */
export function formatCredentialForPassword(
  mechanism: ScramMechanism,
  name: string,
  password: string,
): string {
  const reject: Reject = reason => {
    throw badConfig(`user ${name}: ${reason}`)
  }
  if (/",|\][\s;,]/.test(name))
    reject(
      'the name contains characters that --add-scram cannot express; add the user with kafka-configs',
    )
  const keys = deriveKeys(mechanism, scramIterationsMin, new Map([['password', password]]), reject)
  return formatCredential({
    name,
    mechanism: scramMechanisms[mechanism],
    iterations: scramIterationsMin,
    ...keys,
  })
}

/** A file next to meta.properties that stores the credentials of `kafka-storage format`. */
const fileName = 'initial-scram-credentials'

export function saveCredentials(
  dataDirectory: string,
  credentials: readonly InitialCredential[],
): void {
  const text = credentials.map(each => `${formatCredential(each)}\n`).join('')
  writeFileSync(join(dataDirectory, fileName), text, { mode: 0o600 })
}

export function savedCredentials(dataDirectory: string): InitialCredential[] {
  const file = join(dataDirectory, fileName)
  return existsSync(file) ? parseCredentials(file, readFileSync(file, 'utf8')) : []
}
