import { expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { allClear, Operator, seq } from './operator.ts'

const port = await allocatePorts()

test('committed records that a leader lacks are reported, also after a restart, and come back', async () => {
  const operator = new Operator(port)
  await operator.run(`
    trimaran cluster up --detach
    trimaran topics create orders --replica-assignment 1:2 --config min.insync.replicas=1
    seq 1 100 | trimaran produce orders
    trimaran cluster stop 2
    seq 101 200 | trimaran produce orders
    trimaran cluster stop 1
    trimaran cluster restart 2 --no-wait
    trimaran elect --type unclean --topic orders --partition 0
    seq 201 250 | trimaran produce orders
    trimaran cluster restart 1
    trimaran cluster kill 1
    trimaran cluster restart 1`)
  const status = await operator.run('trimaran cluster status')
  expect(status).toMatch(
    /^RECORDS QUARANTINED.*\n +orders-0, offsets 100 to 199, on node 1: lost in an unclean election\n.*strays restore\n/,
  )
  expect(status).not.toMatch(allClear)
  const metrics = await (await fetch(`http://127.0.0.1:${port + 7}/metrics`)).text()
  expect(metrics).toMatch(/^kafka_server_replicamanager_straylosscount 1$/m)
  const dump = await operator.run(
    'trimaran dump-log .trimaran/cluster/node-1/data/*-stray --print-data',
  )
  expect(dump).toContain('200')

  expect(await operator.follow('Restore quarantined records')).toContain('Restored 100 records.')
  expect(await operator.values('orders')).toEqual([
    ...seq(1, 100),
    ...seq(201, 250),
    ...seq(101, 200),
  ])
}, 180_000)
