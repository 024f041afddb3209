import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import {
  isFullyOnline,
  listUnrestoredStrays,
  deleteOrKeepNodeDirectory,
} from '../src/strays/removed-nodes.ts'

const cluster = scratchDirectory()

test('a running node with an offline log directory is retired like one that is down', () => {
  expect(isFullyOnline({ isUp: true, logDirs: [{ errorCode: 0 }] })).toBe(true)
  expect(isFullyOnline({ isUp: true, logDirs: [{ errorCode: 0 }, { errorCode: 56 }] })).toBe(false)
})

test('a node that was down when removed keeps the records of its second log directory', () => {
  const folder = join(cluster, 'node-1/data-2/orders-0')
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, '00000000000000000000.log'), 'records')
  const kept = deleteOrKeepNodeDirectory(cluster, 1, true)
  expect(listUnrestoredStrays(kept)).toMatchObject([{ metadata: { topic: 'orders' } }])
})
