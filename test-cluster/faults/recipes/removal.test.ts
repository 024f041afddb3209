import { expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { Operator, seq } from './operator.ts'

test('the removal of a dead node names commands that work, and keeps its only replica', async () => {
  const operator = new Operator(await allocatePorts())
  await operator.run(`
    trimaran cluster up --detach
    trimaran topics create orders --replica-assignment 3 --config min.insync.replicas=1
    seq 1 100 | trimaran produce orders
    trimaran cluster stop 3`)
  const rejection = await operator.run('! trimaran cluster remove 3 2>&1')
  await operator.run(rejection.match(/^ +trimaran .*/gm).join('\n'))
  const removal = await operator.run('trimaran cluster remove 3 2>&1')
  expect(removal).toMatch(
    /Node 3 is removed\. Remaining nodes[^]*orders[^]*removed-node-3-\d+ is kept/,
  )
  await operator.run(/trimaran strays restore.*/.exec(removal)[0])
  expect(await operator.values('orders')).toEqual(seq(1, 100))
}, 300_000)

test('a removal keeps quarantined records, and a wipe says that it deletes them', async () => {
  const operator = new Operator(await allocatePorts())
  await operator.run(`
    trimaran cluster up --detach
    trimaran topics create orders --replica-assignment 1:2 --config min.insync.replicas=1
    trimaran cluster stop 2
    seq 1 100 | trimaran produce orders
    trimaran cluster stop 1
    trimaran cluster restart 2 --no-wait
    trimaran elect --type unclean --topic orders --partition 0
    trimaran cluster restart 1`)
  const listed = /orders +0 +0 to 99 .*LOSS/
  expect(await operator.run('trimaran cluster remove 1 --dry-run')).toMatch(listed)
  expect(await operator.run('trimaran cluster remove 1')).toMatch(listed)
  expect(await operator.run('trimaran strays restore --dry-run')).toMatch(/orders +0 +1 +100 +0/)
  const wiped = await operator.run('trimaran cluster down --wipe; ls .trimaran/cluster')
  expect(wiped).toContain('1 topic (orders), quarantined records of 1 partition (orders-0)')
  expect(wiped).not.toContain('node-')
}, 300_000)
