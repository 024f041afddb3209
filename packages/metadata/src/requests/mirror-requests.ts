/** The controller call that changes mirrors. */
import type { LeaderEpoch, TopicId } from '@trimaran/common'
import { bool, enumField, int, ints, list, nullable, text } from './message-fields.ts'
import { outcome } from './call-outcome.ts'
import { asker } from '../records/change-origin.ts'
import { mirrorStates } from '../mirroring/mirror.ts'

const partitionEpoch = {
  topicId: text<TopicId>(1),
  partition: int(2),
  leaderEpoch: int<LeaderEpoch>(3),
}
/** Only a request that raises leader epochs, and its response, have these two fields. */
const requestedEpochs = { leaderEpochs: nullable(list(3, partitionEpoch)) }
const resultingEpochs = { leaderEpochs: nullable(ints<LeaderEpoch>(4)) }

export const alterMirrors = {
  number: 60,
  request: {
    validateOnly: bool(1),
    topics: list(2, {
      topicId: text<TopicId>(1),
      expectedRevision: int(2),
      sourceClusterId: text(3),
      sourceTopicId: text<TopicId>(4),
      state: enumField(5, mirrorStates),
      details: text(6),
    }),
    ...(requestedEpochs as Partial<typeof requestedEpochs>),
    asker,
  },
  response: {
    ...outcome,
    revisions: ints(3),
    ...(resultingEpochs as Partial<typeof resultingEpochs>),
  },
}
