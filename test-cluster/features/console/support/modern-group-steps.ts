/** Browser steps for share, streams and KIP-848 groups, which must pass on any Kafka cluster. */
import { alterShareOffsets } from '@trimaran/admin/share-offsets'
import { type ClusterClient, ShareConsumer } from '@trimaran/client'
import { expect } from 'vitest'
import { handOver } from '@trimaran/test-support/cli/modern-groups'
import { stoppedStreamsGroup, storing } from '@trimaran/test-support/cli/streams-groups'
import { until } from '../../../support/run.ts'
import type { Viewer } from '../viewer.ts'
import { confirmByName, expectRows, fieldOf } from './browser-test.ts'

/** Its topic `jobs` has 100 records in the first of two partitions. */
interface Stage {
  readonly bootstrapServers: string
  readonly client: ClusterClient
  readonly viewer: Viewer
}

async function skipTenAndDelete(viewer: Viewer, group: string, offsetTitle: string, from: number) {
  await viewer.open(`#/groups/${group}`)
  const firstRow = (offset: number) =>
    expect.objectContaining({
      Partition: 'jobs-0',
      [offsetTitle]: String(offset),
      'End offset': '100',
      Lag: String(100 - offset),
    })
  await expectRows(viewer, 'Partitions').toContainEqual(firstRow(from))
  await viewer.click('Reset offsets…')
  await fieldOf(viewer, 'Partition').fill('0')
  await viewer.page.getByLabel('Reset to').selectOption({ label: 'Shift by' })
  await fieldOf(viewer, 'Shift by (negative rewinds)').fill('10')
  await viewer.sees('The group will skip 10 unread records.')
  await viewer.confirm()
  await expectRows(viewer, 'Partitions').toContainEqual(firstRow(from + 10))

  await viewer.click('Delete…')
  await viewer.sees(`Deletes group ${group} and its offsets in jobs.`)
  await confirmByName(viewer, group)
  await viewer.open(`#/groups/${group}`)
  await viewer.sees(`There is no group ${group}`)
}

export async function resetShareGroup({ client, viewer }: Stage): Promise<void> {
  const offsets = [60, 0].map((offset, partition) => ({ topic: 'jobs', partition, offset }))
  await alterShareOffsets(client, 'workers', offsets)
  await viewer.open('#/groups?search=workers')
  await expectRows(viewer, 'Groups').toContainEqual(
    expect.objectContaining({
      Name: 'workers',
      Type: 'share',
      Status: 'No active consumers',
      'Consumer lag': '40',
    }),
  )
  await skipTenAndDelete(viewer, 'workers', 'Start offset', 60)
}

export async function watchShareLag({ bootstrapServers, client, viewer }: Stage): Promise<void> {
  const offsets = [0, 1].map(partition => ({ topic: 'jobs', partition, offset: 0 }))
  await alterShareOffsets(client, 'pickers', offsets)
  await alterShareOffsets(client, 'bystander', offsets)
  await using consumer = new ShareConsumer({
    bootstrapServers,
    groupId: 'pickers',
    topics: ['jobs'],
  })
  const records = await until('records arrive', async () => {
    const polled = await consumer.poll()
    return polled.length > 0 && polled
  })
  // The start offset stays at the first unacknowledged record, so the offsets suggest a lag of 100.
  for (const record of records) if (record.offset % 10 !== 0) consumer.acknowledge(record)
  expect(await consumer.commit()).toEqual([])
  await viewer.open('#/groups/pickers')
  await viewer.sees('share · Stable')
  await expectRows(viewer, 'Partitions').toMatchObject([
    { 'Start offset': '0', 'End offset': '100', Lag: '10' },
    { State: 'Caught up', Lag: '0' },
  ])
  await expectRows(viewer, 'Members').toMatchObject([{ Consuming: 'jobs:0,1' }])
  await viewer.shoot('share-group', 'light')
  await viewer.open('#/topics/jobs/records?partitions=0&from=offset&start=6')
  await viewer.sees('Partition 0, offset 6')
  await viewer.sees(/bystander.* not consumed it yet/)
  expect(await viewer.page.locator('main').innerText()).not.toContain('pickers')
}

export async function resetStreamsGroup({ client, viewer }: Stage): Promise<void> {
  await stoppedStreamsGroup(client, 'counter', storing(['jobs'], ['counter-sums-changelog']), 30)
  await viewer.open('#/groups/counter')
  await viewer.sees('streams · Empty')
  await skipTenAndDelete(viewer, 'counter', 'Committed offset', 30)
}

export async function watchReconciliation({ client, viewer }: Stage): Promise<void> {
  await handOver(client, 'billing', 'jobs')
  await viewer.open('#/groups/billing')
  await viewer.sees('consumer · Reconciling · uniform')
  await expectRows(viewer, 'Members').toEqual(
    expect.arrayContaining([
      expect.objectContaining({ Assignment: 'jobs:0,1', Revoking: 'jobs:1', Lag: '≤ 100' }),
      expect.objectContaining({ Assignment: '', 'Pending assignment': 'jobs:1', Lag: '0' }),
    ]),
  )
  await expectRows(viewer, 'Partitions').toMatchObject([
    { State: 'No committed offset', Lag: '≤ 100', 'Time lag': '–' },
    { State: 'No committed offset', Lag: '0' },
  ])
  await viewer.click('Delete…')
  await viewer.sees('billing has 2 members. Stop its consumers first.')
  expect(await viewer.page.locator('dialog button.main').isDisabled()).toBe(true)
}
