/** Streams groups. The built package loads this on first use. */
export { describeStreamsGroup, streamsHeartbeat, streamsRequestError } from './streams/api.ts'
export { streamsAssignments } from './streams/describe.ts'
export { streamsType } from './streams/streams-type.ts'
