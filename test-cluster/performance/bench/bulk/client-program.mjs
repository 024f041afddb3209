// An application of `trimaran/client`. Its arguments are the built package, `produce` or `consume`,
// the bootstrap servers, the topic and the number of records. The share group has the topic's name.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const [directory, action, bootstrapServers, topic, countText] = process.argv.slice(2)
const count = Number(countText)
const { ClusterClient, Producer, ShareConsumer } = await import(
  pathToFileURL(join(directory, 'client.js')).href
)

if (action === 'produce') {
  const client = new ClusterClient({ bootstrapServers })
  const onDelivery = ({ error }) => {
    if (error !== null) throw new Error(error)
  }
  const producer = new Producer(client, { topic, acks: -1, onDelivery })
  await producer.open()
  const padding = 'x'.repeat(90)
  for (let id = 0; id < count; id++)
    await producer.send({ key: null, value: Buffer.from(`${id} ${padding}`) })
  await producer.flush()
  await client.close()
} else {
  const consumer = new ShareConsumer({ bootstrapServers, groupId: topic, topics: [topic] })
  for (let received = 0; received < count;) {
    const records = await consumer.poll()
    for (const record of records) consumer.acknowledge(record)
    received += records.length
  }
  const [failure] = await consumer.close()
  if (failure !== undefined) throw new Error(failure.reason)
}
