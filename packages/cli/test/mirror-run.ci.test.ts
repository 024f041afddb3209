import { deleteRecordsBefore } from '@trimaran/admin/records'
import { alterShareOffsets } from '@trimaran/admin/share-offsets'
import { TransactionalProducer, withClient } from '@trimaran/client'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test } from 'vitest'

async function startClusters() {
  const [from, to] = await Promise.all([startCluster({ nodes: 1 }), startCluster({ nodes: 1 })])
  onTestFinished(async () => void (await Promise.all([from.stop(), to.stop()])))
  const mirror = (line: string) =>
    command(`mirror ${line} --source ${from.bootstrapServers} -b ${to.bootstrapServers}`)
  return { from, mirror }
}

test('mirror run and status fail for a stopped partition, and print a fix that works', async () => {
  const { from, mirror } = await startClusters()
  await from.createTopic({ name: 'orders', partitions: 1, records: [{ value: 'a' }] })
  const first = await mirror('run --until-caught-up --json')
  expect([first.code, JSON.parse(first.stdout).outcome]).toEqual([0, 'caught-up'])
  await from.produce('orders', { value: 'b' }, { value: 'c' })
  await withClient({ bootstrapServer: from.bootstrapServers }, async source => {
    await alterShareOffsets(source, 'workers', [{ topic: 'orders', partition: 0, offset: 0 }])
    await deleteRecordsBefore(source, 'orders', new Map([[0, 2]]))
  })
  const fix = 'run --accept-gap orders:0'
  for (const line of ['status', 'run'])
    expect(await mirror(line)).toMatchObject({ code: 1, stdout: expect.stringContaining(fix) })
  expect(await mirror(`${fix} --until-caught-up`)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('orders: skipped 1 offset'),
  })
  expect(await mirror('status')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/orders +mirroring +0 +0 of 1.*orders: skipped 1 offset/s),
  })
}, 60_000)

test('status names the transaction of every blocked partition, and does not blame the copier', async () => {
  const { from, mirror } = await startClusters()
  await from.createTopic({ name: 'orders', partitions: 12 })
  await mirror('run --until-caught-up')
  await withClient({ bootstrapServer: from.bootstrapServers }, async source => {
    const producer = await TransactionalProducer.open(source, { transactionalId: 'slow' })
    for (let partition = 0; partition < 12; partition++)
      await producer.send('orders', partition, [{ key: null, value: Buffer.from('x') }])
  })
  const { stdout } = await mirror('status')
  expect.soft(stdout.match(/transactional ID "slow"/g)).toHaveLength(12)
  expect(stdout).toContain('Lag: 12 offsets.\n')
}, 60_000)

test('commands in the wrong order name the next step, and omit no topic silently', async () => {
  const { from, mirror } = await startClusters()
  async function expectOutput(line: string, code: number, pattern: RegExp) {
    const result = await mirror(line)
    expect
      .soft([result.code, result.stderr + result.stdout], line)
      .toEqual([code, expect.stringMatching(pattern)])
  }
  for (const name of ['shop.a', 'other']) await from.createTopic({ name, partitions: 1 })
  const run = 'run -t shop.* --until-caught-up'
  await expectOutput('promote', 1, /no mirror.*cluster addresses.*mirror run/)
  await expectOutput(`${run} --accept-gap typo`, 2, /matches no mirrored partition/)
  await expectOutput('status', 0, /has no mirrors/)
  await expectOutput(run, 0, /caught up/)
  await expectOutput('status -t shop.*', 0, /shop.a +mirroring/)
  await expectOutput('status -t other*', 1, /no mirror of other/)
  await expectOutput('back', 1, /is mirroring.*promote --cancel/)
  await expectOutput(
    'promote -y',
    1,
    /other: The topic is not being mirrored.*--leave-behind=other/s,
  )
  await expectOutput('promote -y --quiet-period 0 --leave-behind other', 0, /Promoted 1 topic/)
  await expectOutput('promote -y', 0, /already promoted/)
  await expectOutput('promote --cancel', 1, /is promoted.*mirror back/)
  await expectOutput(run, 1, /already promoted/)
  await expectOutput('back -y --quiet-period 0', 0, /Returned 1 topic/)
  await expectOutput('promote', 1, /is returned.*delete it on the target/)

  await from.createTopic({ name: 'shop.b', partitions: 1 })
  await expectOutput(run, 0, /warning: shop.a: .*delete it on the target/)
  await from.createTopic({ name: 'shop.c', partitions: 1 })
  await expectOutput('promote -t shop.*', 1, /add --leave-behind=shop.c --leave-behind=shop.a\n/)
  await expectOutput(
    'promote',
    1,
    /add --leave-behind=other --leave-behind=shop.c --leave-behind=shop.a\n/,
  )
}, 60_000)
