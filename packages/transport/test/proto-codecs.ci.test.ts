import { readFileSync } from 'node:fs'
import protobuf from 'protobufjs'
import { expect, test } from 'vitest'
import { ClusterError, concatBytes, emptyBytes, Prng } from '@trimaran/common'
import {
  int,
  message,
  nullable,
  type Field,
  type Fields,
  type MessageOf,
} from '@trimaran/metadata/message-fields'
import { errorCodes } from '@trimaran/protocol'
import { calls, decodeEnvelope, encodeEnvelope, envelopeMessages } from '../src/rpc/envelope.ts'
import type { Envelope, PeerRequestKind } from '../src/rpc/envelope.ts'
import { PieceJoiner, pieceBytesMax, sliceFrame } from '../src/rpc/frame-pieces.ts'
import { quorumMessages } from '../src/rpc/quorum-wire-codec.ts'
import { decodeFrame, encodePieces, readInt } from '../src/rpc/wire.ts'

/** Bytes are represented as `{ $bytes: hex }` in JSON. */
const withBytes = (_key: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && '$bytes' in value
    ? new Uint8Array(Buffer.from(String(value.$bytes), 'hex'))
    : value

test('a node reads what released nodes send, and sends the same bytes', () => {
  const samples = readFileSync(`${import.meta.dirname}/peer-messages.jsonl`, 'utf8').trim()
  for (const line of samples.split('\n')) {
    const sample = JSON.parse(line, withBytes) as { bytes: string; envelope: Envelope }
    const envelope = decodeEnvelope(Buffer.from(sample.bytes, 'hex'))
    // A field that was added since then has its default here, and the wire does not have it.
    expect(plain(envelope)).toMatchObject(plain(sample.envelope) as object)
    const bytes = Buffer.concat(encodeEnvelope(envelope)).toString('hex')
    expect([nameOf(envelope), bytes]).toEqual([nameOf(envelope), sample.bytes])
  }
})

function nameOf(envelope: Envelope): string {
  if (envelope.kind === 'quorum') return `quorum ${envelope.message.kind}`
  return 'call' in envelope ? `${envelope.call} ${envelope.kind}` : envelope.kind
}

/** The envelope as one table: each of its contents may be absent. */
const envelopeFields: Fields = {
  hello: nullable(message(1, envelopeMessages.hello)),
  quorum: oneOf(2, Object.entries(quorumMessages), member => member.fields),
  request: oneOf(3, Object.entries(calls), call => call.request, { id: int(1) }),
  response: oneOf(4, Object.entries(calls), call => call.response, { id: int(1) }),
  failure: nullable(message(5, envelopeMessages.failure)),
}

function oneOf<M extends { readonly number: number }>(
  number: number,
  members: readonly (readonly [string, M])[],
  fieldsOf: (member: M) => Fields,
  beside: Fields = {},
): Field {
  const fields = members.map(([kind, member]) => [
    kind,
    nullable(message(member.number, fieldsOf(member))),
  ])
  return nullable(message(number, { ...beside, ...Object.fromEntries(fields) }))
}

const protoTypes = { int: 'sint64', bool: 'bool', text: 'string', bytes: 'bytes' }
const protoRules = { single: '', nullable: 'optional ', list: 'repeated ' }

function protoOf(name: string, fields: Fields): string {
  const lines = Object.entries(fields).map(([key, { number, type, form }]) => {
    const field = (proto: string): string => `${protoRules[form]}${proto} ${key} = ${number};`
    if (typeof type === 'string') return field(protoTypes[type])
    const inner = `Type${number}`
    if ('words' in type) {
      const values = type.words.map((word, at) => `${word} = ${at};`)
      return `enum ${inner} { ${values.join(' ')} } ${field(inner)}`
    }
    const content = 'items' in type ? { items: type.items } : type.fields
    return `${protoOf(inner, content)} ${field(inner)}`
  })
  return `message ${name} {\n${lines.join('\n')}\n}`
}

const proto = `syntax = "proto3"; ${protoOf('Envelope', envelopeFields)}`
const reflected = protobuf.parse(proto, { keepCase: true }).root.lookupType('Envelope')

function randomValue({ type, form }: Field, prng: Prng): unknown {
  const one = (): unknown => {
    if (type === 'bool') return prng.chance(1, 2)
    if (type === 'text') return prng.pick(['', 'orders', 'naïve ☃', 'x'.repeat(300)])
    if (type === 'bytes') return prng.bytes(prng.between(0, 40))
    if (type === 'int') return prng.pick(integers)
    if ('words' in type) return prng.pick(type.words)
    return 'items' in type ? randomValue(type.items, prng) : randomMessage(type.fields, prng)
  }
  if (form === 'list') return Array.from({ length: prng.between(0, 3) }, one)
  return form === 'nullable' && prng.chance(1, 3) ? null : one()
}
const { MAX_SAFE_INTEGER, MIN_SAFE_INTEGER } = Number
const around32Bits = [2 ** 30, -(2 ** 30) - 1, 2 ** 31]
const integers = [
  0,
  -1,
  1,
  63,
  -64,
  ...around32Bits,
  2 ** 52 + 1,
  MAX_SAFE_INTEGER,
  MIN_SAFE_INTEGER,
]

const randomMessage = <F extends Fields>(fields: F, prng: Prng): MessageOf<F> =>
  Object.fromEntries(
    Object.entries(fields).map(([key, field]) => [key, randomValue(field, prng)]),
  ) as MessageOf<F>

function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return [...value]
  if (Array.isArray(value)) return value.map(plain)
  if (value === null || typeof value !== 'object') return value
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, plain(item)]))
}

function randomEnvelopes(prng: Prng): Envelope[] {
  const { hello, failure } = envelopeMessages
  const envelopes: Envelope[] = [
    { kind: 'hello', hello: randomMessage(hello, prng) },
    { kind: 'failure', failure: randomMessage(failure, prng) },
  ]
  for (const [kind, { fields }] of Object.entries(quorumMessages))
    envelopes.push({ kind: 'quorum', message: { kind, ...randomMessage(fields, prng) } as never })
  for (const [name, { request, response }] of Object.entries(calls)) {
    const call = name as PeerRequestKind
    const id = prng.between(1, 2 ** 31)
    envelopes.push({ kind: 'request', id, call, body: randomMessage(request, prng) })
    envelopes.push({ kind: 'response', id, call, body: randomMessage(response, prng) })
  }
  return envelopes
}

test('envelopes of every type round-trip, and protobufjs writes the same bytes', () => {
  const prng = new Prng(7)
  for (let round = 0; round < 20; round++) {
    for (const envelope of randomEnvelopes(prng)) {
      const bytes = concatBytes(encodeEnvelope(envelope))
      expect(plain(decodeEnvelope(bytes))).toEqual(plain(envelope))
      const theirs = reflected.encode(reflected.decode(bytes)).finish()
      expect([nameOf(envelope), ...theirs]).toEqual([nameOf(envelope), ...bytes])
    }
  }
})

test('truncated, modified and random bytes yield RPC_INVALID or a value, never another error or a hang', () => {
  const prng = new Prng(13)
  for (const envelope of randomEnvelopes(prng)) {
    const whole = concatBytes(encodeEnvelope(envelope))
    for (let round = 0; round < 200; round++) {
      const bytes = whole.slice(0, prng.between(0, whole.length))
      if (bytes.length > 0) bytes[prng.between(0, bytes.length - 1)] = prng.between(0, 255)
      expect(['decoded', 'RPC_INVALID']).toContain(outcomeOf(bytes))
    }
  }
})

function outcomeOf(bytes: Uint8Array): string {
  try {
    decodeEnvelope(bytes)
    return 'decoded'
  } catch (error) {
    return error instanceof ClusterError ? error.code : String(error)
  }
}

test('numbers beyond the safe integer range are rejected', () => {
  const huge = { quorum: { beginQuorumEpoch: { epoch: '9223372036854775807' } } }
  const bytes = reflected.encode(reflected.fromObject(huge)).finish()
  expect(() => decodeEnvelope(bytes)).toThrow(ClusterError)
})

test('a frame is split and reassembled, and a wrong size is rejected', () => {
  const frame = new Prng(3).bytes(3 * pieceBytesMax + 5)
  frame[0] = 0x1a
  // The frame may be given as one piece, or as pieces that begin and end anywhere.
  const cuts = [0, 1, 5, 5, 1030, pieceBytesMax - 1, 2 * pieceBytesMax, frame.length]
  const parts = cuts.slice(1).map((end, index) => frame.subarray(cuts[index], end))
  for (const given of [[frame], parts]) {
    const slices = sliceFrame(given, pieceBytesMax)
    expect(slices).toHaveLength(4)
    const joiner = new PieceJoiner(frame.length)
    const frames = slices.map(slice => joiner.add(frame.length, concatBytes(slice)))
    expect(frames.slice(0, 3)).toEqual([null, null, null])
    expect(Buffer.compare(frames[3] as Uint8Array, frame)).toBe(0)
  }
  for (const sizeBytes of [2, 2 ** 40])
    expect(() => new PieceJoiner(100).add(sizeBytes, new Uint8Array(3))).toThrow(ClusterError)
})

test('record buffers are not copied, and the length prefixes match protobufjs', () => {
  const prng = new Prng(17)
  for (const sizes of [
    [0],
    [1],
    [1023],
    [1024],
    [5, 2000, 0, 127, 128, 70_000, 3],
    [16_384, 16_383],
    [300_000, 2_100_000],
  ]) {
    const partitions = sizes.map((sizeBytes, partition) => ({
      topicId: 'x'.repeat(partition * 60),
      partition,
      errorCode: errorCodes.NONE,
      leaderEpoch: 7,
      highWatermark: 2 ** 40 + partition,
      logStartOffset: Number.MAX_SAFE_INTEGER,
      missingFromOffset: partition % 2 === 0 ? null : partition - 1,
      missingToOffset: partition % 2 === 0 ? null : partition,
      wasPrefixTiered: false,
      syncEndOffset: partition,
      wasElectedUncleanly: partition % 2 === 1,
      wasOnlyUnverified: partition % 4 === 1,
      diverging: partition % 2 === 0 ? null : { epoch: -1, endOffset: Number.MIN_SAFE_INTEGER },
      records: prng.bytes(sizeBytes),
      fetchOffset: 0,
      fragment: null,
    }))
    const given = { sessionUnknown: false, partitions, pipeline: null }
    const pieces = encodeEnvelope({
      kind: 'response',
      id: 300,
      call: 'replicaFetch',
      body: given,
    })
    const large = partitions.map(({ records }) => records).filter(({ length }) => length >= 1024)
    expect(pieces.filter(piece => large.includes(piece as never))).toEqual(large)
    const bytes = concatBytes(pieces)
    expect(Buffer.compare(reflected.encode(reflected.decode(bytes)).finish(), bytes)).toBe(0)
    expect(decodeEnvelope(bytes)).toMatchObject({ id: 300 })
    const { body } = decodeEnvelope(bytes) as { body: typeof given }
    expect(body.partitions.map(withoutRecords)).toEqual(partitions.map(withoutRecords))
    body.partitions.forEach(({ records }, at) =>
      expect(Buffer.compare(records, given.partitions[at]?.records ?? emptyBytes)).toBe(0),
    )
  }
})

const withoutRecords = (result: object): object => ({ ...result, records: null })

test('safe integers encode as protobuf zigzag varints', () => {
  const values = [0, 1, -1, 63, 64, -64, -65, 2 ** 27 - 1, 2 ** 27, -(2 ** 27), -(2 ** 27) - 1]
  for (let power = 28; power < 53; power++) values.push(2 ** power, -(2 ** power), 2 ** power - 1)
  for (const value of [...values, Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER]) {
    const ours = concatBytes(encodePieces(writer => writer.sint64(value)))
    expect([value, ...ours]).toEqual([value, ...zigzagVarint(BigInt(value))])
    expect(decodeFrame(ours, readInt)).toBe(value)
  }
})

function zigzagVarint(value: bigint): number[] {
  const bytes: number[] = []
  let rest = (value << 1n) ^ (value >> 63n)
  for (; rest >= 128n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128)
  return [...bytes, Number(rest)]
}
