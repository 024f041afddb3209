import { crc32c } from '@trimaran/protocol'

/** A gRPC message starts with a compression flag and a four-byte length. */
const prefixBytes = 5
const payloadBytes = 1024 * 1024

export const message = Buffer.alloc(prefixBytes + payloadBytes, 'record')
message.writeUIntBE(payloadBytes, 0, prefixBytes)
export const messageCrc = crc32c(message)
export const acknowledgement = Buffer.alloc(prefixBytes)
