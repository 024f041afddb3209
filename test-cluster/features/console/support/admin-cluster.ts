import { ClusterClient, commitOffsets, GroupMember, Producer } from '@trimaran/client'
import { startCluster, type ConfigValues } from '@trimaran/testkit'
import { serveConsole } from '@trimaran/console/serve'
import { afterAll, onTestFinished } from 'vitest'
import { allowsHanging } from '@trimaran/test-support/testkit/transactions'
import { apiOf } from '@trimaran/test-support/console/console-api'

/** Every client is a super user, so that ACLs can be changed without a login. */
export const withAuthorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

/**
 * Writes `count` records to a partition as one batch, with timestamps one second apart from
 * `firstMs`.
 */
export async function fill(
  client: ClusterClient,
  topic: string,
  { partition = 0, count = 10, firstMs = Date.now() - count * 1000, valueBytes = 10 } = {},
): Promise<void> {
  const producer = new Producer(client, { topic, acks: -1, batchBytes: 900_000 })
  await producer.open()
  const value = Buffer.alloc(valueBytes)
  const sent = Array.from({ length: count }, (_, at) =>
    producer.send({ key: null, value, timestampMs: firstMs + at * 1000 }, partition),
  )
  await Promise.all(sent)
  await producer.flush()
}

/** Commits an offset for each of the first partitions, from outside of the group. */
export const commit = (client: ClusterClient, group: string, topic: string, ...offsets: number[]) =>
  commitOffsets(
    client,
    group,
    offsets.map((offset, partition) => ({ topic, partition, offset })),
    { memberId: '', generationId: -1 },
  )

/** Keeps a member in a group until the end of the test. */
export async function join(
  bootstrapServers: string,
  group: string,
  topic: string,
  clientId = 'app',
) {
  const client = new ClusterClient({ bootstrapServers, clientId })
  const member = new GroupMember(client, group, [topic])
  await member.join()
  onTestFinished(async () => {
    await member.leave()
    await client.close()
  })
}

/** Starts three nodes and a console that the tests of a file share. */
export async function adminCluster(config: ConfigValues = {}) {
  const cluster = await startCluster({ nodes: 3, config: { ...allowsHanging, ...config } })
  const { bootstrapServers } = cluster
  const client = new ClusterClient({ bootstrapServers })
  const served = await serveConsole({ bootstrapServers })
  afterAll(async () => {
    await served.close()
    await client.close()
    await cluster.stop()
  })
  return { cluster, client, api: apiOf(served.url, served.key), stranger: apiOf(served.url, null) }
}
