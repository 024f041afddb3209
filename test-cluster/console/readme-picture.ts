/**
 * Draws docs/console.svg from the real page: the sample cluster takes records for a minute, and then loses a node.
 *
 *   node test-cluster/console/readme-picture.ts
 */
import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { drawPage } from './drawing.ts'
import { commit, hostileText } from './sample.ts'
import { setStage } from './stage.ts'

await using stage = await setStage()
const { cluster, viewer } = stage
await cluster.deleteGroup(hostileText)
await cluster.deleteTopic('hostile')

const perSecond = { clicks: 80, orders: 20, payments: 9, 'audit-log': 4 }

async function produceFor(
  seconds: number,
  topics: readonly (keyof typeof perSecond)[],
): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    const recordsOf = (topic: keyof typeof perSecond) =>
      Array.from({ length: perSecond[topic] * (0.6 + Math.random() * 0.8) }, () => ({
        value: 'x'.repeat(400),
      }))
    await Promise.all([
      sleep(1000),
      ...topics.map(topic => cluster.produce(topic, ...recordsOf(topic))),
    ])
    if (second % 5 !== 4) continue
    await commit(cluster, 'billing', 'orders', Infinity)
    await commit(cluster, 'mailer', 'payments', Infinity)
  }
}

await produceFor(50, ['clicks', 'orders', 'payments', 'audit-log'])
await cluster.kill(2)
await produceFor(20, ['clicks', 'orders', 'payments'])
await viewer.sees(/audit-log refuses writes/)
writeFileSync(
  new URL('../../docs/console.svg', import.meta.url),
  await viewer.page.evaluate(drawPage),
)
