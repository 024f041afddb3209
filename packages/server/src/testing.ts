/** Internals for the cluster simulator and the benchmarks. */
export { decodeEnvelope } from '@trimaran/transport/rpc/envelope'

export { systemClock } from '@trimaran/runtime/clock'
export { MemoryDisk } from '@trimaran/storage/memory-disk'
export { NodeDisk } from '@trimaran/storage/node-disk'
export { tuneHeapGrowth } from '@trimaran/runtime/heap-memory'
export { LaneFraming, latestTransfer } from '@trimaran/transport/rpc/lane-framing'
export type { Direction, Lane, Transfer } from '@trimaran/transport/rpc/peer-links'
