/** Streams groups. The built package loads this on first use. */
export { streamsHeartbeat, streamsRequestError } from './streams/api.ts'
export { describeExisting, streamsAssignments } from './streams/describe.ts'
export { streamsType } from './streams/streams-type.ts'
