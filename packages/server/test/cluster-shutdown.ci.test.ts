/** The nodes of a cluster exit at different times. The last ones must not shrink the ISRs. */
import { expect, test, vi } from 'vitest'
import { readSurvivingMetadata } from '@trimaran/quorum-recovery/recover-quorum'
import { BadDisks } from './support/bad-disks.ts'

async function startCluster() {
  const nodes = new BadDisks()
  nodes.ids = [1, 2, 3]
  await nodes.startAll()
  await nodes.run(500)
  await nodes.createTopic(1, 'orders', 3)
  expect(storedIsr(nodes, 1)).toEqual([1, 2, 3])
  return nodes
}

/** Includes uncommitted records, because the node with the longest log commits them at startup. */
function storedIsr(nodes, id) {
  const { image } = readSurvivingMetadata(nodes.machine(id).store.load())
  return image.topicsByName.get('orders').partitions[0].isr.toSorted()
}

const controllerOf = nodes => [...nodes.running.keys()].find(id => isLeader(nodes.node(id)))
const isLeader = node => node.raft.status.role === 'leader'
const followerOf = nodes => [...nodes.running.keys()].find(id => !isLeader(nodes.node(id)))

async function stop(nodes, id) {
  await nodes.settle(nodes.node(id).shutdown({ handOver: false }))
  nodes.kill(id)
}

test('a controller that is signaled last does not fence the nodes that have exited', async () => {
  const nodes = await startCluster()
  nodes.isClusterStopping = true
  await stop(nodes, controllerOf(nodes))
  await nodes.until(() => controllerOf(nodes) !== undefined)
  await nodes.run(1000)
  const last = controllerOf(nodes)
  await stop(nodes, followerOf(nodes))
  await nodes.run(100)
  await stop(nodes, last)
  expect(storedIsr(nodes, last)).toEqual([1, 2, 3])
})

test('a controller that is slow to shut down does not fence the nodes that have exited', async () => {
  const nodes = await startCluster()
  const last = controllerOf(nodes)
  const brokerStopped = Promise.withResolvers()
  vi.spyOn(nodes.node(last).broker, 'stop').mockReturnValue(brokerStopped.promise)
  const stopped = nodes.node(last).shutdown({ handOver: false })
  for (const id of nodes.ids) if (id !== last) await stop(nodes, id)
  await nodes.run(100)
  brokerStopped.resolve()
  await nodes.settle(stopped)
  expect(storedIsr(nodes, last)).toEqual([1, 2, 3])
})

test('during a cluster shutdown, an unresponsive node is fenced when its session expires', async () => {
  const nodes = await startCluster()
  nodes.isClusterStopping = true
  const [controller, unresponsive] = [controllerOf(nodes), followerOf(nodes)]
  nodes.node(unresponsive).halt()
  await nodes.run(6000)
  expect(storedIsr(nodes, controller)).toEqual([1, 2, 3])
  await nodes.run(4000)
  expect(storedIsr(nodes, controller)).toEqual(nodes.ids.filter(id => id !== unresponsive))
})
