/** The part of a Produce request that needs a codec, as a job that may run in another thread. */
import type { Job, Parcel } from '@trimaran/common'
import { uint32At } from '../big-endian.ts'
import { errorCodes } from '../errors.ts'
import {
  attributesAt,
  BATCH_OVERHEAD,
  type Compression,
  compressionMask,
  compressions,
  crcAt,
} from './batch.ts'
import { recompress } from './recompress.ts'
import { type ProduceRules, type Refusal, validateProduceBatch } from './validate.ts'

export interface BatchRules extends ProduceRules {
  /** The codec in which the topic stores batches; null keeps that of the producer. */
  readonly codec: Compression | null
  readonly level?: number | undefined
}

/** The result has the bytes of the batches that are `changed`, in their order. */
export type BatchVerdict = 'same' | 'changed' | Refusal

const MiB = 1024 * 1024
/** All batches of one request unpack to no more than this, which takes half a second. Java's producer sends 1 MiB, packed. */
const requestBytesMax = 256 * MiB
/** So much is unpacked in about ten milliseconds. */
const briefBytesMax = 8 * MiB
/** Packing is slower, and gzip takes 50 ms for this. The largest request of a client with its defaults must fit. */
const briefPackedBytesMax = 2 * MiB

/** Returns false if `validateProduceBatch` alone decides about the bytes, without unpacking them. */
export function needsCodec(batch: Uint8Array, { codec }: BatchRules): boolean {
  if (batch.length < BATCH_OVERHEAD) return false
  const sent = compressions[batch[attributesAt + 1]! & compressionMask]
  return sent !== 'none' || (codec ?? 'none') !== 'none'
}

/**
 * Validates each batch by the rules at its index, and encodes it anew if its topic wants that. The only change of its
 * input is the correction of a maximum timestamp, which does not alter the batch that a second run arrives at.
 */
export const checkBatches: Job<readonly BatchRules[], readonly BatchVerdict[]> = {
  name: 'check-batches',
  run: input => checkAll(input, { leftBytes: requestBytesMax }),
  runBriefly(input) {
    const mayPack = input.data.some(({ codec }) => codec !== null)
    const unpacking = { leftBytes: mayPack ? briefPackedBytesMax : briefBytesMax }
    for (const batch of input.bytes) unpacking.leftBytes -= batch.length
    const result = unpacking.leftBytes > 0 ? checkAll(input, unpacking) : null
    return unpacking.leftBytes > 0 ? result : null
  },
}

type Unpacking = NonNullable<ProduceRules['unpacking']>

function checkAll(
  { data, bytes }: Parcel<readonly BatchRules[]>,
  unpacking: Unpacking,
): Parcel<readonly BatchVerdict[]> {
  const changed: Uint8Array[] = []
  const verdicts = bytes.map((batch, at): BatchVerdict => {
    const checked = check(batch, { ...(data[at] as BatchRules), unpacking })
    if (checked === 'same' || 'ok' in checked) return checked
    changed.push(checked)
    return 'changed'
  })
  return { data: verdicts, bytes: changed }
}

function check(batch: Uint8Array, rules: BatchRules): Uint8Array | 'same' | Refusal {
  const sentCrc = uint32At(batch, crcAt)
  const checked = validateProduceBatch(batch, rules)
  if (!checked.ok) return checked
  const { header } = checked
  const { codec, maxMessageBytes } = rules
  if (codec === null || codec === header.compression) return header.crc === sentCrc ? 'same' : batch
  const encoded = recompress(batch, header, codec, rules.level)
  if (encoded.length <= maxMessageBytes) return encoded
  const errorMessage = `The record batch is ${encoded.length} bytes long as ${codec === 'none' ? 'uncompressed' : codec}, which the topic wants; it allows ${maxMessageBytes}.`
  return { ok: false, errorCode: errorCodes.MESSAGE_TOO_LARGE, errorMessage }
}
