/** Validates request bodies. Newer clients add fields, so unknown fields and nulls are ignored. */
import { SchemaError } from '@trimaran/schema/format'
import {
  type SchemaContent,
  isObject,
  isReference,
  type JsonObject,
  type Reference,
  rulePhases,
} from '../core/content.ts'
import { RegistryError, type RegistryErrorKind } from '../core/errors.ts'
import { int32Max, referenceCountMax } from '../core/limits.ts'
import { metadataProperties, versionProperty } from '../core/lookup.ts'
import type { Registration } from '../core/register.ts'
import { compatibilityLevels, modes } from '../core/settings.ts'
import { unsupportedSettings } from '../core/state.ts'
import { type RequestInput, parseVersion, requireValidSubject, withoutContext } from './input.ts'

type Reader<T = unknown> = (value: unknown, path: string) => T

function reject(path: string, expected: string): never {
  throw new SchemaError(`"${path}" must be ${expected}`)
}

const text: Reader<string> = (value, path) =>
  typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
    ? String(value)
    : reject(path, 'a string')
const flag: Reader<boolean> = (value, path) =>
  typeof value === 'boolean' ? value : reject(path, 'true or false')
const object: Reader<JsonObject> = (value, path) =>
  isObject(value) ? value : reject(path, 'an object')
const list =
  <T>(item: Reader<T>): Reader<T[]> =>
  (value, path) =>
    Array.isArray(value)
      ? value.map((each, index) => item(each, `${path}[${index}]`))
      : reject(path, 'an array')
const textSet: Reader = (value, path) => [...new Set(list(text)(value, path))].sort()
const map =
  (item: Reader): Reader =>
  (value, path) =>
    Object.fromEntries(
      Object.entries(object(value, path)).map(([key, each]) => [key, item(each, `${path}.${key}`)]),
    )

/**
 * Reads an object with these fields. Empty fields are dropped, so that a schema gets the same ID
 * whether a client sends them empty or omits them.
 */
const struct =
  (fields: Readonly<Record<string, Reader>>, defaults: JsonObject = {}): Reader<JsonObject> =>
  (value, path) => {
    const entries = Object.entries(fields).flatMap(([name, read]) => {
      const given = object(value, path)[name] ?? defaults[name]
      if (given === undefined) return []
      const field = read(given, `${path}.${name}`)
      const isEmpty = field === '' || (field instanceof Object && Object.keys(field).length === 0)
      return isEmpty ? [] : [[name, field] as const]
    })
    return Object.fromEntries(entries)
  }

const metadata = struct({ tags: map(textSet), properties: map(text), sensitive: textSet })
const rule = struct(
  {
    name: text,
    doc: text,
    kind: text,
    mode: text,
    type: text,
    tags: textSet,
    params: map(text),
    expr: text,
    onSuccess: text,
    onFailure: text,
    disabled: flag,
  },
  { kind: 'TRANSFORM', mode: 'WRITEREAD', disabled: false },
)
const ruleSet = struct({
  ...Object.fromEntries(rulePhases.map(phase => [phase, list(rule)])),
  enableAt: text,
})

const reference: Reader<Reference> = (value, path) => {
  const { name, subject, version } = object(value, path)
  const read = { name, subject, version: typeof version === 'string' ? Number(version) : version }
  if (!isReference(read)) reject(path, 'an object with a name, a subject and a numeric version')
  return { name: read.name, subject: withoutContext(read.subject), version: read.version }
}

function optional<T>(body: JsonObject, name: string, read: Reader<T>): T | undefined {
  return body[name] === undefined || body[name] === null ? undefined : read(body[name], name)
}

export function readContent(body: JsonObject): SchemaContent {
  const references = optional(body, 'references', list(reference)) ?? []
  if (references.length > referenceCountMax)
    reject('references', `an array of at most ${referenceCountMax} items`)
  return {
    schemaType: optional(body, 'schemaType', text) || 'AVRO',
    references,
    metadata: optional(body, 'metadata', metadata),
    ruleSet: optional(body, 'ruleSet', ruleSet),
    schema: optional(body, 'schema', text) ?? '',
  }
}

export function readRegistration(input: RequestInput): Registration {
  const body = input.json()
  rejectUnsupported(
    ['schemaTagsToAdd', 'schemaTagsToRemove'].filter(
      name => Array.isArray(body[name]) && body[name].length > 0,
    ),
  )
  const content = readContent(body)
  // Clients send 0 or −1 for an unset ID, and 0 for an unset version.
  const id = Number(optional(body, 'id', text) ?? 0)
  if (!Number.isInteger(id) || id > int32Max) reject('id', `an integer of at most ${int32Max}`)
  const version = [
    optional(body, 'version', text),
    optional(metadataProperties(content), versionProperty, text),
  ].find(each => each !== undefined && each !== '0')
  return {
    subject: requireValidSubject(input.subject),
    content,
    id: id > 0 ? id : null,
    version: version === undefined ? null : parseVersion(version),
    isNormalized: input.flag('normalize'),
    isForced: input.flag('force'),
  }
}

function rejectUnsupported(fields: readonly string[]): void {
  if (fields.length === 0) return
  throw new RegistryError(
    'unsupportedSetting',
    `This registry does not support ${fields.join(' or ')}. Remove it from the request.`,
  )
}

const oneOf =
  (choices: readonly string[], kind: RegistryErrorKind, noun: string): Reader<string> =>
  (value, path) => {
    const choice = typeof value === 'string' ? value.toUpperCase() : ''
    if (choices.includes(choice)) return choice
    throw new RegistryError(kind, `Invalid ${noun}. Set "${path}" to one of ${choices.join(', ')}.`)
  }

const isTrue: Reader<boolean> = value => value === true || value === 'true'
const level = oneOf(compatibilityLevels, 'invalidLevel', 'compatibility level')
const policy = oneOf(['STRICT', 'LENIENT'], 'invalidLevel', 'compatibility policy')

export function readConfigChanges(body: JsonObject): JsonObject {
  rejectUnsupported(unsupportedSettings(body))
  const changes = Object.entries({
    compatibilityLevel:
      optional(body, 'compatibility', level) ?? optional(body, 'compatibilityLevel', level),
    compatibilityPolicy: optional(body, 'compatibilityPolicy', policy),
    normalize: optional(body, 'normalize', isTrue),
    validateNewSchemas: optional(body, 'validateNewSchemas', isTrue),
  }).filter(([, value]) => value !== undefined)
  if (changes.length > 0) return Object.fromEntries(changes)
  throw new RegistryError(
    'invalidLevel',
    'The request changes no setting. Set "compatibility", "compatibilityPolicy", "normalize" or "validateNewSchemas".',
  )
}

export const readMode = (body: JsonObject): string =>
  oneOf(modes, 'invalidMode', 'mode')(body['mode'], 'mode')
