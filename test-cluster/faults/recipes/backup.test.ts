import { expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { allClear, Operator, seq } from './operator.ts'

async function withOrders(): Promise<Operator> {
  const operator = new Operator(await allocatePorts())
  await operator.run(`
    trimaran cluster up --detach
    trimaran topics create orders --replica-assignment 2:1:3
    seq 1 100 | trimaran produce orders`)
  return operator
}

test('a node restored from a backup catches up and votes again', async () => {
  const operator = await withOrders()
  await operator.follow('Back up')
  await operator.run('seq 101 200 | trimaran produce orders')
  await operator.follow('Restore one node')
  await operator.untilStatus(allClear)
  const hasPlace = (): Promise<string> => operator.run('trimaran quorum status')
  await expect.poll(hasPlace, { timeout: 60_000 }).not.toMatch(/observer/i)
  await operator.run(
    'trimaran elect; trimaran cluster kill 1; seq 201 300 | trimaran produce orders',
  )
  expect(await operator.values('orders')).toEqual(seq(1, 300))
}, 240_000)

test('a cluster restored from a backup has its earlier state and keeps working', async () => {
  const operator = await withOrders()
  await operator.follow('Back up', 1)
  await operator.run('seq 101 200 | trimaran produce orders; trimaran topics create later')
  await operator.follow('Restore the whole cluster')
  await operator.untilStatus(allClear)
  expect(await operator.run('trimaran topics list')).not.toContain('later')
  await operator.run('seq 201 300 | trimaran produce orders')
  expect(await operator.values('orders')).toEqual([...seq(1, 100), ...seq(201, 300)])
}, 240_000)

test('a node with a replaced disk replicates its partitions and becomes a voter again', async () => {
  const operator = await withOrders()
  await operator.follow('Replace a failed disk')
  await operator.untilStatus(allClear)
  const quorumStatus = (): Promise<string> => operator.run('trimaran quorum status')
  await expect.poll(quorumStatus, { timeout: 60_000 }).not.toMatch(/observer/i)
  await operator.run('trimaran elect')
  expect(await operator.values('orders')).toEqual(seq(1, 100))
}, 240_000)
