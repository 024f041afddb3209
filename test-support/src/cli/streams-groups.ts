/** Puts streams groups into the states that the tools display. Members heartbeat only on demand. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { commitOffsets, type ClusterClient } from '@trimaran/client'
import { errorCodes } from '@trimaran/protocol'
import { internalTopic, StreamsMember, subtopology, throughClient } from '../streams-member.ts'

/** Lets the next heartbeat compute a new assignment. */
export const promptAssignment = { 'group.streams.assignment.interval.ms': 0 }

/** One subtopology, whose state stores have these changelog topics. */
export const storing = (sourceTopics: string[], changelogs: string[], replicationFactor = 0) => ({
  epoch: 0,
  subtopologies: [
    subtopology('0', {
      sourceTopics,
      stateChangelogTopics: changelogs.map(name => internalTopic(name, { replicationFactor })),
    }),
  ],
})

type Topology = ReturnType<typeof storing>

export function streamsMember(
  client: ClusterClient,
  groupId: string,
  topology: Topology,
  memberId = 'first',
  instanceId: string | null = null,
) {
  const member = new StreamsMember(throughClient(client), {
    groupId,
    memberId,
    instanceId,
    topology,
    processId: `process-${memberId}`,
    userEndpoint: { host: memberId, port: 7070 },
  })
  async function beatUntil(isDone: () => boolean): Promise<void> {
    for (const deadlineMs = Date.now() + 10_000; ; await sleep(10)) {
      const response = await member.beat()
      if (response.errorCode === errorCodes.NONE && isDone()) return
      assert(Date.now() < deadlineMs, JSON.stringify(response))
    }
  }
  return Object.assign(member, {
    join: () => beatUntil(() => true),
    awaitTasks: (role: 'active' | 'standby' = 'active') => beatUntil(() => member[role].length > 0),
    commit: (topic: string, partition: number, offset: number) =>
      commitOffsets(client, groupId, [{ topic, partition, offset }], {
        memberId,
        generationId: member.epoch,
      }),
  })
}

/** Leaves an empty group that has its internal topics, and an offset in its first source topic. */
export async function stoppedStreamsGroup(
  client: ClusterClient,
  groupId: string,
  topology: Topology,
  offset = 0,
): Promise<void> {
  const member = streamsMember(client, groupId, topology)
  await member.awaitTasks()
  await member.commit(topology.subtopologies[0].sourceTopics[0], 0, offset)
  await member.leave()
}
