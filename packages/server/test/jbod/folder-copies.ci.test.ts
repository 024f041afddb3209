import { expect, test } from 'vitest'
import { TwoDisks } from './two-disks.ts'

test.for([
  ['orders', 'second', 'logs'],
  ['kept', 'logs', 'second'],
])('a backup of %s from %s in %s is neither opened nor modified', async ([topic, from, to]) => {
  const nodes = await TwoDisks.start(1)
  await nodes.stop(1)
  const disks = { logs: nodes.disk(1), second: nodes.second(1) }
  const [original, copy] = [`${from}/${topic}-0`, `${to}/backup-${topic}-0`]
  const files = disks[from].list(original)
  disks[to].makeDirectory(copy)
  for (const file of files)
    disks[to].writeFileAtomic(`${copy}/${file}`, disks[from].content(`${original}/${file}`))
  await nodes.boot(1)
  expect(await nodes.values(topic)).toBe('abc')
  expect(disks[to].list(copy)).toEqual(files)
})
