import { setTimeout as sleep } from 'node:timers/promises'
import { startCluster } from 'trimaran'
import { serveConsole } from '@trimaran/console/serve'
await using cluster = await startCluster({ nodes: 3 })
await cluster.createTopic({ name: 'split', partitions: 3 })
const s = await serveConsole({ bootstrapServers: cluster.brokers[0] })
const ask = async p =>
  (await fetch(`${s.url}/api/v1/${p}`, { headers: { authorization: `Bearer ${s.key}` } })).json()
await ask('nodes')
console.log('controller', cluster.controller())
cluster.partition([1], [2, 3])
const partition = [0, 1, 2].find(
  p => cluster.node(1).image.topicsByName.get('split').partitions[p].leader === 1,
)
const stop = new AbortController()
let last = ''
fetch(`${s.url}/api/v1/topic/replicas?topic=split&partition=${partition}`, {
  signal: stop.signal,
  headers: { authorization: `Bearer ${s.key}` },
})
  .then(async r => {
    for await (const t of r.body.pipeThrough(new TextDecoderStream())) last = t
  })
  .catch(() => {})
for (let i = 0; i < 6; i++) {
  await sleep(2500)
  const n = await ask('nodes')
  const f = (await ask('node?node=1')).facts
  let l
  try {
    l = JSON.parse(last.trim().split('\n').at(-1))
  } catch {}
  console.log(
    n.rows.map(r => r.state.health),
    f?.brokerState,
    f?.quorum.role,
    f?.quorum.leaderId,
    f?.quorum.epoch,
    n.quorum?.epoch,
    l?.leaderId,
    l?.copies?.map(c => c.nodeId + c.health),
    l?.error,
  )
}
stop.abort()
await s.close()
