/**
 * Reads and writes record batches, for a thread that should not load the schemas of all requests.
 */
export { ProtocolError } from '../errors.ts'
export * from './batch.ts'
export * from './batch-codec.ts'
export { RecordCursor } from './record.ts'
export { int32At } from '../big-endian.ts'
export { ChecksumChain } from './checksum-chain.ts'
