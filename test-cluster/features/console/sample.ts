/** The sample cluster for browser tests and screenshots: a small online shop. */
import { ClusterClient } from '@trimaran/client'
import type { LocalCluster } from 'trimaran'
import { apis } from '@trimaran/protocol'
import { until } from '../../support/run.ts'

/**
 * Markup, a formula, a terminal escape sequence, a bidirectional override, and URL metacharacters.
 */
export const hostileText = '=1+1<img src=x onerror=alert(1)>\x1b[31m\u202e/..?a=%25#'

/** Every fifth order is declined. The ids need all their 64 bits. */
const order = (index: number) => ({
  key: `ord-${880_000 + index}`,
  value: `{"id":${7_314_510_714_175_488_123n + BigInt(index)},"customer":"c-${20_931 + index * 37}","status":"${index % 5 === 0 ? 'declined' : 'paid'}","total":${249 + index * 10}.00,"currency":"EUR"}`,
  headers: { source: 'checkout' },
})

const numbered = (count: number) => Array.from({ length: count }, (_, index) => order(index))

export async function fillWithSample(cluster: LocalCluster): Promise<void> {
  await Promise.all([
    cluster.createTopic({ name: 'orders', partitions: 12, records: numbered(120) }),
    cluster.createTopic({ name: 'clicks', partitions: 24, records: numbered(240) }),
    cluster.createTopic({ name: 'payments', partitions: 6, records: numbered(30) }),
    cluster.createTopic({
      name: 'audit-log',
      partitions: 3,
      configs: { 'min.insync.replicas': '3' },
    }),
    cluster.createTopic({
      name: 'hostile',
      partitions: 1,
      records: [{ key: hostileText, value: hostileText, headers: { [hostileText]: hostileText } }],
    }),
  ])
  await commit(cluster, 'billing', 'orders', 4)
  await commit(cluster, 'click-rollup', 'clicks', 0)
  await commit(cluster, 'mailer', 'payments', Infinity)
  await commit(cluster, hostileText, 'hostile', 0)
}

/**
 * Creates a group without members, with offsets committed at the given position or at the log end.
 */
async function commit(
  cluster: LocalCluster,
  groupId: string,
  topic: string,
  records: number,
): Promise<void> {
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const stored = await cluster.records(topic)
  try {
    const partitions = (await client.topic(topic)).partitions.map((_, partitionIndex) => ({
      partitionIndex,
      committedOffset: Math.min(
        records,
        stored.filter(each => each.partition === partitionIndex).length,
      ),
      committedMetadata: null,
    }))
    const request = {
      groupId,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [{ name: topic, partitions }],
    }
    await until(`the commit of ${groupId}`, async () => {
      const coordinator = await client.retry(() => client.coordinator(groupId))
      const { topics } = await coordinator.requestUpTo(apis.offsetCommit, 9, request)
      return topics[0]?.partitions.every(({ errorCode }) => errorCode === 0)
    })
  } finally {
    await client.close()
  }
}
