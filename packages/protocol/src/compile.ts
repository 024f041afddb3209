/**
 * Compiles a schema into codecs: straight-line JavaScript for one version, with no version checks
 * or per-field dispatch, and one object literal per struct. Each version is compiled on first use.
 * A field's `wire` is its wire type, and `facts` are its options: versions, nullability, tag and
 * default value (`fallback`). Network input never reaches the generated source: all names come from
 * this package's schemas, and are validated anyway.
 */
import { assert, emptyBytes, type Steps } from '@trimaran/common'
import type { Reader } from './reader.ts'
import {
  type Api,
  type Decoded,
  type Encodable,
  type Field,
  type Message,
  type Scalar,
  type Struct,
  inVersions,
} from './schema.ts'
import { Writer } from './writer.ts'

export interface Codec<S extends Struct = Struct> {
  /** @throws ProtocolError, and no other error, for any malformed input */
  decode(reader: Reader): Decoded<S>
  encode(writer: Writer, value: Encodable<S>): void
}

export interface ApiCodecs<Q extends Struct, R extends Struct> {
  request(version: number): Codec<Q>
  response(version: number): Codec<R>
}

/** Rewrites the error fields of a response while it is encoded. */
export interface ErrorTranslator {
  errorCode(code: number): number
  errorMessage(message: string | null): string | null
}

/**
 * The server's half of an API version. A message with fewer than `elementsPerStep` array elements
 * is handled at once. A larger one needs the generators, which yield within arrays.
 */
export interface ServerCodec {
  /**
   * Returns undefined for a large request, which must be decoded again with a new reader.
   * @throws ProtocolError, and no other error, for any malformed input
   */
  decodeSmallRequest(reader: Reader): unknown
  /** Returns false for a large response, whose partial output must be discarded. */
  encodeSmallResponse(writer: Writer, value: unknown, errors: ErrorTranslator): boolean
  /** @throws ProtocolError, and no other error, for any malformed input */
  decodeRequest(reader: Reader): Steps<unknown>
  encodeResponse(writer: Writer, value: unknown, errors: ErrorTranslator): Steps
}

/** The elements are counted in `k`, across all nesting levels. */
const elementsPerStep = 64
const yieldSource = `if (++k % ${elementsPerStep} === 0) yield`
const giveUpSource = (count: string, result: string): string =>
  `if ((k += ${count}) >= ${elementsPerStep}) return ${result}`

const NAME = /^[a-z][A-Za-z0-9]*$/

const fixedBytes: Readonly<Record<Scalar, number>> = {
  boolean: 1,
  int8: 1,
  int16: 2,
  uint16: 2,
  int32: 4,
  uint32: 4,
  int64: 8,
  saturatedInt64: 8,
  float64: 8,
  uuid: 16,
  string: 2,
  bytes: 4,
  records: 4,
}

const variableLength: ReadonlySet<Scalar> = new Set(['string', 'bytes', 'records'])

interface Context {
  readonly version: number
  readonly flexible: boolean
  /** Set for the code of a `ServerCodec`. */
  readonly server?: 'small' | 'sliced'
  readonly lines: string[]
  nextVariableId: number
}

const isInVersion = (context: Context, field: Field): boolean =>
  field.facts.since === undefined || inVersions(field.facts.since, context.version)

const isNullable = (context: Context, field: Field): boolean =>
  field.facts.nullable !== undefined && inVersions(field.facts.nullable, context.version)

function untaggedFields(context: Context, fields: Struct): [string, Field][] {
  return Object.entries(fields).filter(
    ([, field]) => field.facts.tag === undefined && isInVersion(context, field),
  )
}

/** Returns the tagged fields in ascending tag order, as the wire format requires. */
function taggedFields(context: Context, fields: Struct): [string, Field][] {
  return Object.entries(fields)
    .filter(([, field]) => field.facts.tag !== undefined && isInVersion(context, field))
    .toSorted(([, a], [, b]) => a.facts.tag! - b.facts.tag!)
}

/** Returns the name of the Reader's and Writer's method: `int32`, `compactNullableString`, … */
function scalarMethod(context: Context, field: Field, wire: Scalar): string {
  if (!variableLength.has(wire)) return wire
  const words = [context.flexible ? 'Compact' : '', isNullable(context, field) ? 'Nullable' : '']
  const joined = `${words.join('')}${wire === 'string' ? 'String' : 'Bytes'}`
  return joined.charAt(0).toLowerCase() + joined.slice(1)
}

function lengthMethod(context: Context, nullable: boolean): string {
  if (context.flexible) return nullable ? 'compactNullableArrayLength' : 'compactArrayLength'
  return nullable ? 'nullableArrayLength' : 'arrayLength'
}

/** Returns the minimum encoded size of a value, which is used to validate array lengths. */
function minEncodedBytes(context: Context, field: Field): number {
  const { wire } = field
  if (typeof wire === 'string')
    return context.flexible && variableLength.has(wire) ? 1 : fixedBytes[wire]
  if ('array' in wire) return context.flexible ? 1 : 4
  if (isNullable(context, field)) return 1
  let sum = context.flexible ? 1 : 0
  for (const [, member] of untaggedFields(context, wire.struct))
    sum += minEncodedBytes(context, member)
  return sum
}

function fallbackSource(field: Field): string {
  const { wire, facts } = field
  if (facts.fallback === null) return 'null'
  if (wire === 'bytes') return 'emptyBytes'
  if (typeof wire === 'string') return JSON.stringify(facts.fallback)
  if ('array' in wire) return '[]'
  const members = Object.entries(wire.struct).map(
    ([name, member]) => `${name}: ${fallbackSource(member)}`,
  )
  return `{ ${members.join(', ')} }`
}

/** Emits the code that reads a value, and returns the expression that holds it. */
function decodeValue(context: Context, field: Field): string {
  const { wire } = field
  const id = context.nextVariableId++
  const nullable = isNullable(context, field)
  if (typeof wire === 'string') {
    context.lines.push(`const v${id} = r.${scalarMethod(context, field, wire)}()`)
  } else if ('array' in wire) {
    const minimum = Math.max(1, minEncodedBytes(context, wire.array))
    const isSmall = context.server === 'small'
    // `push` would reserve 17 slots, which is most of the garbage of a small request.
    const array = isSmall ? `new Array(n${id})` : '[]'
    context.lines.push(`const n${id} = r.${lengthMethod(context, nullable)}(${minimum})`)
    if (isSmall) context.lines.push(giveUpSource(`Math.max(0, n${id})`, 'undefined'))
    context.lines.push(
      `const v${id} = ${nullable ? `n${id} < 0 ? null : ${array}` : array}`,
      `for (let i${id} = 0; i${id} < n${id}; i${id}++) {`,
    )
    if (context.server === 'sliced') context.lines.push(yieldSource)
    const element = decodeValue(context, wire.array)
    context.lines.push(isSmall ? `v${id}[i${id}] = ${element}` : `v${id}.push(${element})`, '}')
  } else if (nullable) {
    // A nullable struct starts with a presence byte. A negative value means null, and in a tagged
    // field so does 0.
    const minimum = field.facts.tag === undefined ? 0 : 1
    context.lines.push(`let v${id} = null`, `if (r.int8() >= ${minimum}) {`)
    const value = decodeStruct(context, wire.struct)
    context.lines.push(`v${id} = ${value}`, '}')
  } else {
    const value = decodeStruct(context, wire.struct)
    context.lines.push(`const v${id} = ${value}`)
  }
  return `v${id}`
}

function decodeStruct(context: Context, fields: Struct): string {
  const values = new Map<string, string>()
  for (const [name, field] of untaggedFields(context, fields))
    values.set(name, decodeValue(context, field))
  if (context.flexible) decodeTagged(context, taggedFields(context, fields), values)
  const members = Object.entries(fields).map(([name, field]) => {
    assert(NAME.test(name), `invalid field name ${name}`)
    return `${name}: ${values.get(name) ?? fallbackSource(field)}`
  })
  return `{ ${members.join(', ')} }`
}

function decodeTagged(
  context: Context,
  fields: readonly [string, Field][],
  values: Map<string, string>,
): void {
  const { lines } = context
  if (fields.length === 0) {
    lines.push('r.skipTags()')
    return
  }
  const id = context.nextVariableId++
  for (const [name, field] of fields) {
    values.set(name, `t${id}_${name}`)
    lines.push(`let t${id}_${name} = ${fallbackSource(field)}`)
  }
  lines.push(`for (let c${id} = r.tagCount(); c${id} > 0; c${id}--) {`, 'switch (r.uvarint()) {')
  for (const [name, field] of fields) {
    lines.push(`case ${field.facts.tag}: {`, `const e${id} = r.openTag()`)
    lines.push(`t${id}_${name} = ${decodeValue(context, field)}`)
    lines.push(`r.closeTag(e${id})`, 'break', '}')
  }
  lines.push('default:', 'r.closeTag(r.openTag())', '}', '}')
}

/** Emits the code that writes `value`, a variable or property access, to the writer named `w`. */
function encodeValue(context: Context, field: Field, value: string, w: string): void {
  const { wire, facts } = field
  const { lines } = context
  const nullable = isNullable(context, field)
  const id = context.nextVariableId++
  // In a version where the field is not nullable, null is encoded as the empty value.
  const encodesNullAsEmpty = facts.nullable !== undefined && !nullable
  if (typeof wire === 'string') {
    const empty = wire === 'string' ? "''" : 'emptyBytes'
    lines.push(
      `${w}.${scalarMethod(context, field, wire)}(${encodesNullAsEmpty ? `${value} ?? ${empty}` : value})`,
    )
  } else if ('array' in wire) {
    const method = lengthMethod(context, false)
    lines.push(`const a${id} = ${encodesNullAsEmpty ? `${value} ?? []` : value}`)
    if (nullable) lines.push(`if (a${id} === null) ${w}.${method}(-1)`, 'else {')
    if (context.server === 'small') lines.push(giveUpSource(`a${id}.length`, 'false'))
    lines.push(`${w}.${method}(a${id}.length)`)
    lines.push(
      `for (let i${id} = 0; i${id} < a${id}.length; i${id}++) {`,
      `const x${id} = a${id}[i${id}]`,
    )
    if (context.server === 'sliced') lines.push(yieldSource)
    encodeValue(context, wire.array, `x${id}`, w)
    lines.push('}')
    if (nullable) lines.push('}')
  } else {
    const plain = encodesNullAsEmpty ? `${value} ?? ${fallbackSource({ wire, facts: {} })}` : value
    lines.push(`const x${id} = ${plain}`)
    if (nullable) lines.push(`if (x${id} === null) ${w}.int8(-1)`, 'else {', `${w}.int8(1)`)
    encodeStruct(context, wire.struct, `x${id}`, w)
    if (nullable) lines.push('}')
  }
}

function encodeStruct(context: Context, fields: Struct, value: string, w: string): void {
  for (const [name, field] of untaggedFields(context, fields)) {
    assert(NAME.test(name), `invalid field name ${name}`)
    const member = `${value}.${name}`
    const present = field.facts.since === undefined ? member : orFallback(context, field, member)
    encodeValue(context, field, context.server ? translatedSource(name, present) : present, w)
  }
  if (context.flexible) encodeTagged(context, taggedFields(context, fields), value, w)
}

/** Passes an error field to the translator named `t`. NONE and null need no translation. */
function translatedSource(name: string, value: string): string {
  if (/errorCode$/i.test(name)) return `(${value} && t.errorCode(${value}))`
  return name === 'errorMessage' ? `(${value} && t.errorMessage(${value}))` : value
}

function orFallback(context: Context, field: Field, member: string): string {
  const id = context.nextVariableId++
  context.lines.push(
    `const o${id} = ${member} === undefined ? ${fallbackSource(field)} : ${member}`,
  )
  return `o${id}`
}

function encodeTagged(
  context: Context,
  fields: readonly [string, Field][],
  value: string,
  w: string,
): void {
  const { lines } = context
  const present: { field: Field; member: string; flag: string }[] = []
  for (const [name, field] of fields) {
    const member = orFallback(context, field, `${value}.${name}`)
    const flag = `p${context.nextVariableId++}`
    lines.push(`const ${flag} = ${isNonDefaultSource(field, member)} ? 1 : 0`)
    present.push({ field, member, flag })
  }
  lines.push(`${w}.uvarint(${present.length === 0 ? '0' : present.map(p => p.flag).join(' + ')})`)
  for (const { field, member, flag } of present) {
    const { wire, facts } = field
    lines.push(`if (${flag}) {`)
    if (typeof wire === 'string' && !variableLength.has(wire)) {
      // The size is known, so the value needs no writer of its own.
      lines.push(`${w}.uvarint(${facts.tag})`, `${w}.uvarint(${fixedBytes[wire]})`)
      encodeValue(context, field, member, w)
    } else {
      const inner = `w${context.nextVariableId++}`
      lines.push(`const ${inner} = new Writer()`)
      encodeValue(context, field, member, inner)
      lines.push(`${w}.taggedField(${facts.tag}, ${inner})`)
    }
    lines.push('}')
  }
}

/**
 * Returns the condition under which a tagged field must be written: its value is not its fallback.
 */
function isNonDefaultSource(field: Field, value: string): string {
  const { wire, facts } = field
  if (facts.fallback === null) return `${value} !== null`
  const orNull = facts.nullable === undefined ? '' : `${value} === null || `
  if (wire === 'bytes' || (typeof wire !== 'string' && 'array' in wire))
    return `(${orNull}${value}.length !== 0)`
  if (typeof wire === 'string') return `${value} !== ${fallbackSource(field)}`
  const members = Object.entries(wire.struct).map(([name, member]) => {
    const part = `${value}.${name}`
    const omitted = member.facts.since === undefined ? '' : `${part} !== undefined && `
    return `(${omitted}${isNonDefaultSource(member, part)})`
  })
  return `(${orNull}${members.join(' || ')})`
}

/** Returns the generated source of `decode` and `encode`, for inspection and snapshot tests. */
export function codecSource(
  fields: Struct,
  version: number,
  flexible: boolean,
): { decode: string; encode: string } {
  const decoding: Context = { version, flexible, lines: [], nextVariableId: 0 }
  const value = decodeStruct(decoding, fields)
  const encoding: Context = { version, flexible, lines: [], nextVariableId: 0 }
  encodeStruct(encoding, fields, 'm', 'w')
  return {
    decode: [...decoding.lines, `return ${value}`].join('\n'),
    encode: encoding.lines.join('\n'),
  }
}

function compile<S extends Struct>(
  name: string,
  fields: S,
  version: number,
  flexible: boolean,
): Codec<S> {
  const source = codecSource(fields, version, flexible)
  return evaluate(`${name}.v${version}`, [
    `decode(r) {\n${source.decode}\n}`,
    `encode(w, m) {\n${source.encode}\n}`,
  ]) as Codec<S>
}

function evaluate(name: string, methods: readonly string[]): unknown {
  const text = `'use strict'\nreturn {\n${methods.join(',\n')}\n}\n//# sourceURL=kafka/${name}.js`
  // oxlint-disable-next-line typescript/no-implied-eval -- generated only from our own schemas
  return new Function('Writer', 'emptyBytes', text)(Writer, emptyBytes)
}

/** Most APIs never get a large message, so their generators are compiled on first use. */
function compileServerCodec(api: Api, version: number): ServerCodec {
  const name = `${api.name}.server.v${version}`
  const flexible = inVersions(api.flexible, version)
  const bodies = (server: 'small' | 'sliced') => {
    const shared = { version, flexible, server, nextVariableId: 0 }
    const decoding: Context = { ...shared, lines: ['let k = 0'] }
    const value = decodeStruct(decoding, api.request)
    const encoding: Context = { ...shared, lines: ['let k = 0'] }
    encodeStruct(encoding, api.response, 'm', 'w')
    return [`${decoding.lines.join('\n')}\nreturn ${value}`, encoding.lines.join('\n')]
  }
  let sliced: ServerCodec | undefined
  const slicedCodec = (): ServerCodec => {
    if (sliced !== undefined) return sliced
    const [decode, encode] = bodies('sliced')
    const methods = [
      `*decodeRequest(r) {\n${decode}\n}`,
      `*encodeResponse(w, m, t) {\n${encode}\n}`,
    ]
    return (sliced = evaluate(`${name}.sliced`, methods) as ServerCodec)
  }
  const [decode, encode] = bodies('small')
  const small = evaluate(name, [
    `decodeSmallRequest(r) {\n${decode}\n}`,
    `encodeSmallResponse(w, m, t) {\n${encode}\nreturn true\n}`,
  ]) as ServerCodec
  return {
    ...small,
    decodeRequest: reader => slicedCodec().decodeRequest(reader),
    encodeResponse: (...args) => slicedCodec().encodeResponse(...args),
  }
}

const serverCodecs = new WeakMap<Api, ServerCodec[]>()

export function serverCodecOf(api: Api, version: number): ServerCodec {
  const codecs = serverCodecs.get(api) ?? []
  serverCodecs.set(api, codecs)
  return (codecs[version] ??= compileServerCodec(api, version))
}

/** Compiles each version of a message on its first use. */
function lazyCompiler<S extends Struct>(definition: Message<S>): (version: number) => Codec<S> {
  const compiled: (Codec<S> | undefined)[] = []
  return version => {
    let codec = compiled[version]
    if (codec === undefined) {
      assert(
        inVersions(definition.versions, version),
        `there is no version ${version} of ${definition.name}`,
      )
      const flexible = inVersions(definition.flexible, version)
      codec = compile(definition.name, definition.fields, version, flexible)
      compiled[version] = codec
    }
    return codec
  }
}

const codecCache = new WeakMap<object, unknown>()

/** Returns the codecs of an API's versions; always the same object for the same API. */
export function codecsOf<Q extends Struct, R extends Struct>(
  definition: Api<Q, R>,
): ApiCodecs<Q, R> {
  let codecs = codecCache.get(definition) as ApiCodecs<Q, R> | undefined
  if (codecs === undefined) {
    const { name, versions, flexible, request, response } = definition
    codecs = {
      request: lazyCompiler({ name: `${name}.request`, versions, flexible, fields: request }),
      response: lazyCompiler({ name: `${name}.response`, versions, flexible, fields: response }),
    }
    codecCache.set(definition, codecs)
  }
  return codecs
}

export function codecOf<S extends Struct>(definition: Message<S>, version: number): Codec<S> {
  let codecs = codecCache.get(definition) as ((version: number) => Codec<S>) | undefined
  if (codecs === undefined) {
    codecs = lazyCompiler(definition)
    codecCache.set(definition, codecs)
  }
  return codecs(version)
}
