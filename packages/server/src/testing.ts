/** Internals that the simulator of the whole cluster and the benchmarks need. */
export { decodeEnvelope } from './rpc/envelope.ts'
export type { Envelope } from './rpc/envelope.ts'
export { systemClock } from './ports/clock.ts'
export { MemoryDisk } from './ports/memory-disk.ts'
export { NodeDisk } from './ports/node-disk.ts'
export { letHeapGrow } from './heap-memory.ts'
export { LaneFraming, latestTransfer } from './rpc/lane-framing.ts'
export type { Direction, Lane, Transfer } from './rpc/peer-links.ts'
