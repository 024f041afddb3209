/** Registers streams groups (KIP-1071) as a group type of the shard. */
import type { GroupType } from '../modern/group-type.ts'
import { resumeAfterLoad } from '../reconciliation/load.ts'
import { StreamsBuilder } from './decision-builder.ts'
import { StreamsGroup } from './group.ts'
import { decodeStreamsRecord, encodeStreamsRecord, type StreamsRecord } from './records.ts'

export const streamsType: GroupType<StreamsRecord, StreamsGroup> = {
  name: 'streams',
  targetKind: 'streamsTarget',
  encode: encodeStreamsRecord,
  decode: decodeStreamsRecord,
  newGroup: groupId => new StreamsGroup(groupId),
  onLoaded: (context, group) => resumeAfterLoad(new StreamsBuilder(context, group)),
}
