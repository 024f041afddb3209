/**
 * One member of a group with @platformatic/kafka, until it gets SIGTERM. It prints the events of
 * Apache's verifiable consumers.
 */
import { Consumer } from '@platformatic/kafka'

const [servers = '', name = '', groupProtocol] = process.argv.slice(2)

const say = (event: string, fields = {}) =>
  process.stdout.write(`${JSON.stringify({ name: event, timestamp: Date.now(), ...fields })}\n`)

const consumer = new Consumer({
  clientId: 'platformatic',
  bootstrapBrokers: servers.split(','),
  groupId: name,
  groupProtocol,
  retries: 30,
  retryDelay: 100,
  connectTimeout: 1000,
})

let owned = new Set<number>()
function reportAssignment(now: Set<number>): void {
  const listed = (some: Set<number>) => ({
    partitions: [...some].map(partition => ({ partition })),
  })
  say('partitions_revoked', listed(owned.difference(now)))
  say('partitions_assigned', listed(now.difference(owned)))
  owned = now
}
// The client has no event for a change, but it reports each one in a heartbeat.
consumer.on('consumer:heartbeat:start', () =>
  reportAssignment(new Set(consumer.assignments?.flatMap(({ partitions }) => partitions))),
)

const stop = new AbortController()
process.once('SIGTERM', () => stop.abort())

// A stream ends with an error when a leader dies (docs/reference/compatibility.md), while its
// consumer stays in the group.
while (!stop.signal.aborted) {
  const stream = await consumer.consume({
    topics: [name],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: 100,
    maxWaitTime: 200,
  })
  stop.signal.addEventListener('abort', () => void stream.close())
  try {
    for await (const { partition, offset } of stream)
      say('records_consumed', { partitions: [{ partition, offsets: [Number(offset)] }] })
  } catch (error) {
    process.stderr.write(`${String(error)}\n`)
  }
}
consumer.removeAllListeners('consumer:heartbeat:start')
reportAssignment(new Set())
await consumer.close(true)
say('shutdown_complete')
