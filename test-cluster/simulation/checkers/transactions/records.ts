/**
 * Decodes markers and internal topic records using Kafka's schemas, independently of the broker's
 * decoders.
 */
import { type DecodedRecord, Reader } from '@trimaran/protocol'
import type { Marker } from '../stored-batch.ts'
import { violated } from '../violation.ts'

export const stateTopic = '__transaction_state'
export const offsetsTopic = '__consumer_offsets'

export interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** The highest epoch that a client can hold. One more is reserved for the marker that fences it. */
export const clientEpochMax = 32_766

export const identityText = ({ producerId, producerEpoch }: Identity): string =>
  `${producerId}.${producerEpoch}`

export const isSameIdentity = (a: Identity, b: Identity): boolean =>
  a.producerId === b.producerId && a.producerEpoch === b.producerEpoch

const stateNames = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
] as const
export type StateName = (typeof stateNames)[number]

export interface StateRecord extends Identity {
  readonly state: StateName
  readonly timeoutMs: number
  /** The names of the partitions, as `topic-0`. */
  readonly partitions: readonly string[]
}

export function readMarker([record]: readonly DecodedRecord[]): Marker {
  if (record?.key?.length !== 4 || record.value?.length !== 6) {
    return violated('T11', 'a control batch was written without a marker in it')
  }
  return {
    isCommit: Buffer.from(record.key).readInt16BE(2) === 1,
    coordinatorEpoch: Buffer.from(record.value).readInt32BE(2),
  }
}

/** Reads the version that starts every key and value, and returns it with a reader for the rest. */
function versioned(bytes: Uint8Array | null): [number, Reader] {
  const reader = new Reader(bytes ?? new Uint8Array())
  return [reader.int16(), reader]
}

export const readTransactionalId = ({ key }: DecodedRecord): string => versioned(key)[1].string()

/** Returns null for a tombstone. */
export function readState({ value }: DecodedRecord): StateRecord | null {
  if (value === null) return null
  const [version, reader] = versioned(value)
  const isFlexible = version >= 1
  const count = (): number => (isFlexible ? reader.uvarint() - 1 : reader.int32())
  const producerId = reader.int64()
  const producerEpoch = reader.int16()
  const timeoutMs = reader.int32()
  const status = reader.int8()
  const state = stateNames[status] ?? violated('V4', `a record has the state ${status}`)
  const partitions: string[] = []
  for (let topics = count(); topics > 0; topics--) {
    const topic = isFlexible ? reader.compactString() : reader.string()
    for (let left = count(); left > 0; left--) partitions.push(`${topic}-${reader.int32()}`)
    if (isFlexible) reader.skipTags()
  }
  return { producerId, producerEpoch, timeoutMs, state, partitions }
}

export const offsetKey = (group: string, topic: string, partition: number): string =>
  `${group}'s offset of ${topic}-${partition}`

/** Returns null if the record is not an offset commit. A tombstone has offset -1. */
export function readOffset({ key, value }: DecodedRecord): { key: string; offset: number } | null {
  const [version, reader] = versioned(key)
  if (version > 1) return null
  return {
    key: offsetKey(reader.string(), reader.string(), reader.int32()),
    offset: value === null ? -1 : versioned(value)[1].int64(),
  }
}
