import { expect, onTestFinished, test } from 'vitest'
import { allClear, Operator, seq } from './operator.ts'

test('a backup that is tried next to its original shares nothing with it', async () => {
  const operator = new Operator(27_860)
  const heading = 'Try a backup next to the original'
  onTestFinished(async () => void (await operator.run('kill -KILL $(cat trial/*.pid) || true')))
  await operator.run(`
    trimaran cluster up --detach
    trimaran topics create orders --partitions 1
    seq 1 100 | trimaran produce orders`)
  await operator.follow('Back up', 1)
  await operator.run('seq 101 200 | trimaran produce orders; trimaran cluster stop 1')
  const read = await operator.follow(heading)
  expect(read.trim().split('\n').map(Number)).toEqual(seq(1, 100))
  await operator.run('trimaran cluster restart 1; trimaran topics delete orders -b 127.0.0.1:18191')
  await operator.untilStatus(allClear)
  await operator.follow(heading, 1)
  expect(await operator.values('orders')).toEqual(seq(1, 200))
}, 300_000)
