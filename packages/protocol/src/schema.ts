/**
 * The message schema DSL. One schema value describes all versions of a message. Per-version codecs
 * are compiled from it (compile.ts), and TypeScript infers the message type.
 *
 * As in Kafka, a field that a version lacks decodes to its fallback (default value) and is skipped
 * when encoding. Encoders may therefore omit `since` and `tagged` fields. In a version where a
 * field is not nullable, null is encoded as the empty value.
 */
import { type Uuid, emptyBytes, zeroUuid, type ResponsePart } from '@trimaran/common'

/** `3` is exactly that version, `3+` includes all later ones, and `3-5` is an inclusive range. */
export type VersionSpec = `${number}` | `${number}+` | `${number}-${number}`

export type Scalar =
  | 'boolean'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'uint32'
  | 'int64'
  | 'saturatedInt64'
  | 'float64'
  | 'uuid'
  | 'string'
  | 'bytes'
  | 'records'

/** The wire type of a field. */
export type Wire = Scalar | { readonly array: Field } | { readonly struct: Struct }

export interface FieldOptions {
  /** The versions that have the field. The default is all versions. */
  readonly since?: VersionSpec
  /** The versions in which the field may be null. */
  readonly nullable?: VersionSpec
  /** The field's tag, if it is a tagged field (KIP-482). */
  readonly tag?: number
  /**
   * The default value, used when the field is not on the wire. Arrays and structs default to empty.
   */
  readonly fallback?: unknown
}

/**
 * `In` is the decoded type, `Out` is the encoder's input type, and `Omittable` is true if the field
 * may be omitted when encoding.
 */
export interface Field<In = unknown, Out = unknown, Omittable extends boolean = boolean> {
  readonly wire: Wire
  /** The field's versions, nullability, tag and default value. */
  readonly facts: FieldOptions
  readonly __in?: In
  readonly __out?: Out
  readonly __omittable?: Omittable
}

export interface Struct {
  readonly [name: string]: Field
}

type OmittableKeys<S extends Struct> = {
  [K in keyof S]: S[K] extends Field<unknown, unknown, true> ? K : never
}[keyof S]

/** The decoded form of a struct, with every field present. */
export type Decoded<S extends Struct> = {
  -readonly [K in keyof S]: S[K] extends Field<infer In> ? In : never
}

/** The encoder's input, in which fields that some versions lack are optional. */
export type Encodable<S extends Struct> = {
  readonly [K in Exclude<keyof S, OmittableKeys<S>>]: S[K] extends Field<unknown, infer Out>
    ? Out
    : never
} & {
  readonly [K in OmittableKeys<S>]?: S[K] extends Field<unknown, infer Out>
    ? Out | undefined
    : never
}

const scalar = <T>(wire: Scalar, fallback: T): Field<T, T, false> => ({ wire, facts: { fallback } })

export const boolean = scalar<boolean>('boolean', false)
export const int8 = scalar<number>('int8', 0)
export const int16 = scalar<number>('int16', 0)
export const uint16 = scalar<number>('uint16', 0)
export const int32 = scalar<number>('int32', 0)
/** A number within ±2^53. Decoding any other value throws ProtocolError. */
export const int64 = scalar<number>('int64', 0)
/** An int64 whose values beyond ±2^53 are clamped to that range. */
export const saturatedInt64 = scalar<number>('saturatedInt64', 0)
export const float64 = scalar<number>('float64', 0)
/** A UUID is represented as 22 characters of base64url. */
export const uuid: Field<Uuid, string, false> = { wire: 'uuid', facts: { fallback: zeroUuid } }
export const string = scalar<string>('string', '')
/** Bytes are decoded as a view of the input. */
export const bytes = scalar<Uint8Array>('bytes', emptyBytes)
/** Record batches are decoded as a view of the input, encoded by reference. */
export const records: Field<Uint8Array | null, Uint8Array | null, false> = {
  wire: 'records',
  facts: { nullable: '0+', fallback: null },
}
/** Like `records`, but the encoder also accepts a file region, for zero-copy transfer. */
export const recordsOrRegion: Field<Uint8Array | null, ResponsePart | null, false> = records

export const array = <In, Out, O extends boolean>(
  element: Field<In, Out, O>,
): Field<In[], readonly Out[], false> => ({ wire: { array: element }, facts: {} })

export const struct = <const S extends Struct>(
  fields: S,
): Field<Decoded<S>, Encodable<S>, false> => ({
  wire: { struct: fields },
  facts: {},
})

/** Makes the field nullable in `versions`, with null as its default value. */
export const nullable = <In, Out, O extends boolean>(
  field: Field<In, Out, O>,
  versions: VersionSpec = '0+',
): Field<In | null, Out | null, O> => ({
  wire: field.wire,
  facts: { ...field.facts, nullable: versions, fallback: null },
})

/** Overrides the default value that a field gets when its enclosing struct is omitted. */
export const withFallback = <In, Out>(
  field: Field<In, Out>,
  fallback: NoInfer<In>,
): Field<In, Out, false> => ({
  wire: field.wire,
  facts: { ...field.facts, fallback },
})

/**
 * Restricts a field to `versions`. In other versions it decodes to `fallback`, or to its type's
 * default value.
 */
export const since = <In, Out>(
  versions: VersionSpec,
  field: Field<In, Out>,
  fallback?: NoInfer<In>,
): Field<In, Out, true> => ({
  wire: field.wire,
  facts: { ...field.facts, since: versions, ...(fallback === undefined ? {} : { fallback }) },
})

/** The throttle time imposed by a quota. Defaults to 0 if a response omits it. */
export const throttleTimeMs = since('0+', int32)

/** A tagged field (KIP-482) is written only if it differs from the fallback. */
export const tagged = <In, Out>(
  tag: number,
  versions: VersionSpec,
  field: Field<In, Out>,
  fallback?: NoInfer<In>,
): Field<In, Out, true> => ({
  wire: field.wire,
  facts: { ...field.facts, since: versions, tag, ...(fallback === undefined ? {} : { fallback }) },
})

export interface Api<Q extends Struct = Struct, R extends Struct = Struct> {
  readonly key: number
  /** Kafka's name, e.g. `OffsetForLeaderEpoch`. */
  readonly name: string
  /** The supported versions, which match Kafka 4.4. */
  readonly versions: VersionSpec
  /** Versions with compact lengths and tagged fields, in body and headers. */
  readonly flexible: VersionSpec | 'none'
  readonly request: Q
  readonly response: R
}

export const api = <const Q extends Struct, const R extends Struct>(
  definition: Api<Q, R>,
): Api<Q, R> => definition

/** A request as decoded by the server. */
export type RequestOf<A> = A extends Api<infer Q, Struct> ? Decoded<Q> : never
/** A response as the server passes it to the encoder. */
export type ResponseOf<A> = A extends Api<Struct, infer R> ? Encodable<R> : never
/** A request as the client passes it to the encoder. */
export type OutgoingRequestOf<A> = A extends Api<infer Q, Struct> ? Encodable<Q> : never
/** A response as decoded by the client. */
export type IncomingResponseOf<A> = A extends Api<Struct, infer R> ? Decoded<R> : never

export interface VersionRange {
  readonly min: number
  /** The last version of the range; Infinity if it is open-ended. */
  readonly max: number
}

/** Cache of parsed specs. There are only a few dozen, and each request looks up two. */
const parsedRanges = new Map<VersionSpec, VersionRange>()

export function versionRange(spec: VersionSpec): VersionRange {
  let range = parsedRanges.get(spec)
  if (range === undefined) {
    range = parseRange(spec)
    parsedRanges.set(spec, range)
  }
  return range
}

function parseRange(spec: VersionSpec): VersionRange {
  if (spec.endsWith('+')) return { min: Number(spec.slice(0, -1)), max: Infinity }
  const [min, max] = spec.split('-')
  return { min: Number(min), max: Number(max ?? min) }
}

export function inVersions(spec: VersionSpec | 'none', version: number): boolean {
  if (spec === 'none') return false
  const { min, max } = versionRange(spec)
  return version >= min && version <= max
}

export const isFlexible = (definition: Api, version: number): boolean =>
  inVersions(definition.flexible, version)

export const supports = (definition: Api, version: number): boolean =>
  inVersions(definition.versions, version)

/**
 * A message other than a request or response, such as a record of an internal topic or the metadata
 * log.
 */
export interface Message<S extends Struct = Struct> {
  readonly name: string
  readonly versions: VersionSpec
  readonly flexible: VersionSpec | 'none'
  readonly fields: S
}

export const message = <const S extends Struct>(definition: Message<S>): Message<S> => definition
