import { deleteRecordsBefore } from '@trimaran/admin/records'
import { withClient } from '@trimaran/client'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test } from 'vitest'

test('mirror run and status fail for a stopped partition, and print a fix that works', async () => {
  const [from, to] = await Promise.all([startCluster({ nodes: 1 }), startCluster({ nodes: 1 })])
  onTestFinished(async () => void (await Promise.all([from.stop(), to.stop()])))
  const mirror = (line: string) =>
    command(`mirror ${line} --source ${from.bootstrapServers} -b ${to.bootstrapServers}`)
  await from.createTopic({ name: 'orders', partitions: 1, records: [{ value: 'a' }] })
  const first = await mirror('run --until-caught-up --json')
  expect([first.code, JSON.parse(first.stdout).outcome]).toEqual([0, 'caught-up'])
  await from.produce('orders', { value: 'b' }, { value: 'c' })
  await withClient({ bootstrapServer: from.bootstrapServers }, source =>
    deleteRecordsBefore(source, 'orders', new Map([[0, 2]])),
  )
  const fix = 'run --accept-gap orders:0'
  for (const line of ['status', 'run'])
    expect(await mirror(line)).toMatchObject({ code: 1, stdout: expect.stringContaining(fix) })
  expect((await mirror(`${fix} --until-caught-up`)).code).toBe(0)
  expect(await mirror('status')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/orders +mirroring +0 +0 of 1/),
  })
}, 60_000)
