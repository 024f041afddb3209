import { countingTopology, StreamsMember } from '@trimaran/test-support/streams-member'
import { describeStreamsGroup, streamsHeartbeat, streamsRequestError } from '../../src/index.ts'
import { ConsumerWorld } from '../consumer/support.ts'

const defaults = {
  sessionTimeoutMs: 45_000,
  heartbeatIntervalMs: 5000,
  assignmentIntervalMs: 0,
  maxSize: 100_000,
  initialRebalanceDelayMs: 0,
  standbyReplicas: 0,
  rackAwareTags: [],
}

export const topology = countingTopology('g', 'orders')
export const topicNames = ['orders', 'g-counts-repartition', 'g-counts-changelog']

/** A world with the group `g`, whose topology has the tasks `0_N` and the stateful tasks `1_N`. */
class StreamsWorld extends ConsumerWorld {
  constructor({ partitions = 2, ...changed } = {}) {
    const streams = { ...defaults, ...changed }
    const consumer = { ...defaults, assignors: ['uniform'], migrationPolicy: 'bidirectional' }
    super({ config: { settingsOf: () => ({ streams, consumer }) } })
    this.streams = streams
    for (const name of topicNames) this.topics.set(name, partitions)
  }

  async sendStreamsBeat(fields) {
    const request = {
      clientId: 'client',
      clientHost: '/10.0.0.1',
      knowsMissingTags: true,
      isDryRun: false,
      ...fields,
    }
    return streamsRequestError(request) ?? streamsHeartbeat(this.coordinator, request)
  }

  member(memberId, own = {}) {
    const send = request => this.wait(this.sendStreamsBeat(request))
    return new StreamsMember(send, { groupId: 'g', memberId, topology, ...own })
  }

  async joined(memberId, own = {}) {
    const member = this.member(memberId, own)
    await member.beat()
    return member
  }

  write(...records) {
    return this.wait(this.coordinator.decide('g', String, () => ({ records })))
  }

  describe() {
    return this.wait(describeStreamsGroup(this.coordinator, 'g'))
  }

  commitAs({ own, epoch }, topic, partition, change = {}) {
    const topics = [
      { name: topic, partitions: [{ partition, offset: 7, leaderEpoch: -1, metadata: '' }] },
    ]
    return this.commit(7, {
      memberId: own.memberId,
      generationId: epoch,
      supportsMemberEpoch: true,
      topics,
      ...change,
    })
  }
}

export const start = options => new StreamsWorld(options).start()

export const statusCodes = ({ status }) => status.map(({ statusCode }) => statusCode)
