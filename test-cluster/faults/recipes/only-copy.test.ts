import { expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { allClear, Operator, seq } from './operator.ts'

test('the only replica of a partition keeps serving the records around a corrupt region', async () => {
  const operator = new Operator(await allocatePorts(), 1)
  await operator.run(`
    trimaran cluster up --detach
    trimaran topics create orders --partitions 1
    for first in 1 101 201; do seq $first $((first + 99)) | trimaran produce orders; done
    trimaran cluster down
    log=.trimaran/cluster/node-1/data/orders-0/00000000000000000000.log
    dd if=/dev/zero of=$log bs=1 count=20 seek=$(($(wc -c <$log) / 2)) conv=notrunc
    rm .trimaran/cluster/node-1/data/.kafka_cleanshutdown
    trimaran cluster up --detach`)
  expect(await operator.run('trimaran cluster status')).not.toMatch(allClear)
  await operator.follow('Recover a corrupt partition')
  await operator.run('seq 301 400 | trimaran produce orders')
  const values = await operator.values('orders')
  expect(values.filter(value => value <= 100 || value > 200)).toEqual([
    ...seq(1, 100),
    ...seq(201, 400),
  ])
  await operator.untilStatus(
    /^orders-0 may have lost committed records[^]*1 other log quarantined on node 1/,
  )
}, 240_000)
