import { Kafka } from 'kafkajs'
import { startCluster } from 'trimaran'
import { test } from 'vitest'

const quick = { initialRetryTime: 20, maxRetryTime: 200 }
const exceeded = 'KafkaJSNumberOfRetriesExceeded'

/** Retry settings, and their outcome on three nodes of Apache Kafka 4.3.1 after a leader kill. */
const producers = [
  ...Array.from({ length: 5 }, () => [undefined, exceeded] as const),
  [{ retries: 2 }, exceeded],
  [{ retries: 3 }, exceeded],
  [{ ...quick, retries: 20 }, exceeded],
  [{ ...quick, retries: 300 }, 'sent'],
] as const

test.for(['the controller', 'another node'])(
  "with Kafka's timing, producers have Kafka's outcome when their leader is %s",
  // Retried because a busy machine stretches the producers' retries beyond the failover.
  { timeout: 60_000, retry: 1 },
  async (role, { expect }) => {
    await using cluster = await startCluster({ timing: 'kafka' })
    await cluster.createTopic({ name: 'orders' })
    const leader = cluster.nodeIds.find(
      id => (id === cluster.controller()) === (role === 'the controller'),
    )
    await cluster.moveLeader('orders', 0, leader)
    const record = { topic: 'orders', messages: [{ value: 'one' }] }
    const connected = producers.map(([retry]) =>
      cluster.connect(Kafka, retry && { retry }).producer(),
    )
    await Promise.all(connected.map(each => each.connect().then(() => each.send(record))))
    await cluster.kill(leader)
    const killedMs = performance.now()
    const sends = connected.map(each =>
      each.send(record).then(
        () => 'sent',
        error => error.name,
      ),
    )
    await cluster.until.leader('orders', 0)
    // The 9 s session starts at the last heartbeat, up to 2 s before the crash.
    expect(performance.now() - killedMs).toBeGreaterThan(6900)
    expect(await Promise.all(sends)).toEqual(producers.map(([, outcome]) => outcome))
  },
)
