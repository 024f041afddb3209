import { expect } from 'vitest'
import { hostileText } from '../sample.ts'
import { walk } from '../walk.ts'

walk('a topic is created, changed and deleted', async ({ viewer, cluster }) => {
  const { page } = viewer
  await viewer.open('#/topics')
  await viewer.sees('audit-log')
  expect(await viewer.faults('topics')).toEqual([])
  await viewer.click('Create topic…')
  await page.getByLabel('Name', { exact: true }).fill(hostileText)
  await viewer.sees('INVALID_TOPIC_EXCEPTION')
  await page.getByLabel('Name', { exact: true }).fill('returns')
  await page.getByLabel('Partitions', { exact: true }).fill('0x10')
  await viewer.sees('Partitions: "0x10" is hexadecimal')
  await page.getByLabel('Partitions', { exact: true }).fill('2')
  await viewer.sees('trimaran topics create returns --partitions 2')
  await viewer.confirm()
  expect(cluster.topicNames()).toContain('returns')

  await viewer.open('#/topics/returns/settings?filter=retention.ms')
  await page
    .getByRole('row', { name: /^retention\.ms/ })
    .getByRole('button')
    .click()
  await page.getByLabel('Value', { exact: true }).fill('1 min')
  await viewer.sees('Records older than 1 min will be deleted.')
  await page.getByLabel('Type the name to confirm').fill('returns')
  await viewer.confirm()
  await viewer.sees('configs alter topic returns --delete retention.ms')
  expect(await viewer.faults('topic-settings')).toEqual([])

  await viewer.click('More')
  await viewer.click('Delete topic…')
  await page.getByLabel('Type the name to confirm').fill('returns')
  await viewer.confirm()
  expect(cluster.topicNames()).not.toContain('returns')
})

walk(
  'the replica diagram follows the log, and shows group names as text',
  async ({ viewer, cluster }) => {
    await viewer.open('#/topics/hostile/replicas')
    await viewer.sees(/=1\+1<img src=x.* is at 0/)
    await viewer.sees('All 3 voters agree')
    await cluster.createTopic({ name: 'live' })
    await viewer.open('#/topics/live/replicas')
    await viewer.sees('High watermark 0')
    await cluster.produce('live', { value: 'a' }, { value: 'b' })
    await viewer.sees('High watermark 2')
    await viewer.open('#/topics/orders/replicas?partition=2')
    await viewer.sees('billing is at 4')
    expect(await viewer.faults('replicas')).toEqual([])
    await cluster.deleteTopic('live')
  },
)

walk('nodes show their links, their metrics and the metadata tree', async ({ viewer }) => {
  await viewer.open('#/nodes')
  await viewer.sees('3 of 3 nodes up')
  expect(await viewer.faults('nodes')).toEqual([])
  await viewer.click('Node 2')
  await viewer.sees('Failed produce requests')
  expect(await viewer.faults('node')).toEqual([])
  await viewer.open('#/nodes?tab=metadata&path=/brokers/ids')
  await viewer.click('3')
  await viewer.sees('"port"')
  expect(await viewer.faults('metadata')).toEqual([])
})

walk('the other tabs of a topic and of a node show its data', async ({ viewer }) => {
  for (const [hash, text] of [
    ['#/topics/orders/traffic', 'that host its replicas'],
    ['#/topics/orders/groups', 'billing'],
    ['#/topics/orders/why', 'each with its causes'],
    ['#/nodes/1/topics?columns=balance', 'Leader skew'],
    ['#/nodes/1/settings', 'log.retention.hours'],
    ['#/nodes/1/why', 'each with its causes'],
    ['#/topics/gone', 'There is no topic "gone".'],
  ]) {
    await viewer.open(hash)
    await viewer.sees(text)
  }
})
