/** Recognizes the requests of group members, whichever protocol assigns their partitions. */
import type { Exchange } from './exchange.ts'

export type GroupProtocol = 'classic' | 'consumer' | 'streams'

/** The APIs of members that own partitions and commit offsets, which share groups do not. */
export const memberApis: ReadonlyMap<string, GroupProtocol> = new Map([
  ['joinGroup', 'classic'],
  ['syncGroup', 'classic'],
  ['heartbeat', 'classic'],
  ['consumerGroupHeartbeat', 'consumer'],
  ['streamsGroupHeartbeat', 'streams'],
])

/** In the newer protocols, a heartbeat joins with epoch 0 and leaves with a negative one. */
export const isJoinOrLeave = ({ entry: { api }, body }: Exchange): boolean =>
  api === 'joinGroup' ||
  api === 'leaveGroup' ||
  (memberApis.has(api) && Number(body['memberEpoch']) <= 0)
