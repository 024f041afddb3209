/** Reads the path parameters, query string and body of a request. */
import { isObject, type JsonObject } from '../core/content.ts'
import { RegistryError } from '../core/errors.ts'
import { int32Max, subjectBytesMax } from '../core/limits.ts'
import type { Scope } from '../core/records.ts'
import { hasContext } from '../core/state.ts'
import type { VersionSelector } from '../core/versions.ts'
import type { RegistryRequest } from '../exchange.ts'

/** Removes the qualifier of the default context, `:.:`, or the wildcard for all contexts. */
export function withoutContext(qualified: string): string {
  const subject = qualified.replace(/^:[.*]:/, '')
  if (hasContext(subject))
    throw new RegistryError(
      'invalidSubject',
      `Subject '${subject}' names a context, and contexts are not supported. Use a subject prefix instead.`,
    )
  return subject
}

export function parseVersion(text: string): VersionSelector {
  if (text.toLowerCase() === 'latest' || text === '-1') return 'latest'
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= int32Max) return Number(text)
  throw new RegistryError(
    'invalidVersion',
    `The specified version '${text}' is not a valid version id. Use "latest" or a number from 1 to ${int32Max}.`,
  )
}

export class RequestInput {
  readonly query: URLSearchParams
  readonly #parameters: ReadonlyMap<string, string>
  readonly #body: string

  constructor({ url, body }: RegistryRequest, parameters: ReadonlyMap<string, string>) {
    this.query = new URLSearchParams(url.includes('?') ? url.slice(url.indexOf('?')) : '')
    this.#parameters = parameters
    this.#body = body
  }

  /** Returns an empty string if the route has no such parameter. */
  parameter(name: 'subject' | 'version' | 'id' | 'guid'): string {
    try {
      return decodeURIComponent(this.#parameters.get(name) ?? '')
    } catch {
      throw new RegistryError('badRequest', `The ${name} in the path is not percent-encoded UTF-8.`)
    }
  }

  get subject(): string {
    return withoutContext(this.parameter('subject'))
  }

  get scope(): Scope {
    return this.subject === '' ? null : this.subject
  }

  get version(): VersionSelector {
    return parseVersion(this.parameter('version'))
  }

  /** Reads a boolean query parameter, ignoring case because Python clients send `True`. */
  flag(name: string): boolean {
    return this.query.get(name)?.toLowerCase() === 'true'
  }

  /** Applies the `offset` and `limit` parameters. Clients send a limit of −1 for the default. */
  page<T>(items: readonly T[], defaultLimit = Infinity): T[] {
    const offset = Math.max(0, this.#integer('offset'))
    const limit = this.#integer('limit')
    return items.slice(offset, offset + (limit > 0 ? limit : defaultLimit))
  }

  #integer(name: string): number {
    const value = Number(this.query.get(name))
    if (Number.isInteger(value)) return value
    throw new RegistryError('badRequest', `The query parameter "${name}" must be an integer.`)
  }

  json(): JsonObject {
    let parsed: unknown
    try {
      parsed = JSON.parse(this.#body.replace(/^\uFEFF/, ''))
    } catch (error) {
      throw new RegistryError(
        'badRequest',
        `The request body is not JSON: ${(error as Error).message}.`,
      )
    }
    if (isObject(parsed)) return parsed
    throw new RegistryError('badRequest', 'The request body must be a JSON object.')
  }
}

/**
 * Rejects an invalid subject name. Only writes check this, so that any subject stored by another
 * registry can still be read and deleted.
 */
export function requireValidSubject<T extends Scope>(subject: T): T {
  if (subject === null) return subject
  const isReserved = ['', '__GLOBAL', '__EMPTY'].includes(subject) || subject.startsWith(':*:')
  if (!isReserved && !/\p{Cc}/u.test(subject) && Buffer.byteLength(subject) <= subjectBytesMax)
    return subject
  throw new RegistryError(
    'invalidSubject',
    `A subject must have 1 to ${subjectBytesMax} bytes and no control characters, and must not be __GLOBAL or __EMPTY.`,
  )
}
