import { expect, test } from 'vitest'
import { Operator } from '../../../faults/recipes/operator.ts'
import { allocatePorts } from '@trimaran/test-support/ports'

test("the manual's example uploads records, which can be deleted up to an offset", async () => {
  const operator = new Operator(await allocatePorts(), 1)
  expect(await operator.follow('Try tiered storage')).toContain('orders')
  const chunks = () => operator.run("find bucket -name '*.chunk'")
  await expect.poll(chunks, { timeout: 30_000 }).not.toBe('')

  await operator.run('seq 1 3 | trimaran produce orders')
  const truncate = flags => operator.run(`trimaran topics truncate orders --yes ${flags}`)
  await expect(truncate('--before 2')).rejects.toThrow('exactly one --partition')
  await expect(truncate('-p 0 --before 9')).rejects.toThrow('ends at offset 4')
  await truncate('-p 0 --before 2')
  expect(await operator.values('orders')).toEqual([2, 3])

  const disable = '--set remote.storage.enable=false --set remote.log.delete.on.disable=true'
  const output = await operator.run(`trimaran configs alter topic orders ${disable} 2>&1`)
  expect(output).toContain('permanently deleted')
  expect(output).not.toContain('To revert')
}, 180_000)
