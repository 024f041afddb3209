/** Streams groups. The built package loads this on first use. */
export { streamsHeartbeatIn } from './streams/heartbeat.ts'
export { topicNamesIn } from './streams/topology-topics.ts'
