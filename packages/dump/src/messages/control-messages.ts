import {
  array,
  int16,
  int32,
  int64,
  since,
  string,
  struct,
  uint16,
  uuid,
  type Message,
} from '@trimaran/protocol'
import { valueMessage } from './keyed-messages.ts'

const voterList = array(struct({ voterId: int32, voterDirectoryId: since('1+', uuid) }))

/** The values of the control records of `__cluster_metadata`, as of Kafka 4.4.0. */
export const leaderChangeMessage: Message = valueMessage(
  'LeaderChangeMessage',
  {
    version: int16,
    leaderId: int32,
    voters: voterList,
    grantingVoters: voterList,
  },
  '0-1',
)
export const snapshotHeaderRecord: Message = valueMessage('SnapshotHeaderRecord', {
  version: int16,
  lastContainedLogTimestamp: int64,
})
export const snapshotFooterRecord: Message = valueMessage('SnapshotFooterRecord', {
  version: int16,
})
export const kRaftVersionRecord: Message = valueMessage('KRaftVersionRecord', {
  version: int16,
  kRaftVersion: int16,
})
export const votersRecord = valueMessage('VotersRecord', {
  version: int16,
  voters: array(
    struct({
      voterId: int32,
      voterDirectoryId: uuid,
      endpoints: array(struct({ name: string, host: string, port: uint16 })),
      kRaftVersionFeature: struct({ minSupportedVersion: int16, maxSupportedVersion: int16 }),
    }),
  ),
})
