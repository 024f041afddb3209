import { expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { allClear, Operator, recipe, seq } from './operator.ts'

test('a quorum in which two voters lost their disks is recovered with every record', async () => {
  const operator = new Operator(await allocatePorts())
  await operator.run(`
    trimaran cluster up --detach
    trimaran topics create orders --replica-assignment 2:3:1
    seq 1 100 | trimaran produce orders
    kill -KILL $(cat .trimaran/cluster/node-[23]/node.pid)
    rm -r .trimaran/cluster/node-[23]/data`)
  await operator.untilStatus(/^NO QUORUM/)
  await operator.follow('Recover from quorum loss')
  await operator.run('trimaran cluster restart 2; trimaran cluster restart 3')
  await operator.untilStatus(allClear)
  for (const command of ['trimaran cluster status', 'trimaran why'])
    expect(await operator.run(`${command} --check || echo "exit code $?"`)).toMatch(
      /Not checked: what the quorum recovery lost[^]*exit code 5/,
    )
  await operator.run('seq 101 200 | trimaran produce orders')
  expect(await operator.values('orders')).toEqual(seq(1, 200))
}, 240_000)

test('a topic that only the lost voters knew is quarantined, and can be restored', async () => {
  const operator = new Operator(await allocatePorts())
  await operator.run(`
    trimaran cluster up --detach
    trimaran cluster stop 1
    trimaran topics create later --partitions 2 --replication-factor 2
    seq 1 100 | sed 's/.*/&:&/' | trimaran produce later --key-separator :
    trimaran cluster down
    rm -r .trimaran/cluster/node-[23]/data/quorum`)
  await operator.follow('Recover from quorum loss')
  await operator.run('trimaran cluster restart 2; trimaran cluster restart 3')
  await operator.untilStatus(
    /^RECORDS QUARANTINED: 2 partitions[^]*the topic was not in the metadata \(if you deleted/,
  )
  // The last command is the health check, which cannot know what the recovery lost.
  const [commands] = recipe('Restore quarantined records')
  expect(await operator.run(`${commands.trimEnd()} || echo "exit code $?"`)).toMatch(
    /Restored 100 records\.[^]*exit code 5/,
  )
  expect((await operator.values('later')).toSorted((a, b) => a - b)).toEqual(seq(1, 100))
}, 240_000)
