import { mkdtempSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { expect, test } from 'vitest'
import { SyncMarkerFile } from '../src/directories/sync-marker.ts'

const scratch = scratchDirectory()
const open = (directory: string, isCopied = false) =>
  new SyncMarkerFile(directory, isCopied, (_level, message) => expect.fail(message))

test('the sync marker reaches the next process until it is revoked', async () => {
  const directory = mkdtempSync(join(scratch, 'marker-'))
  const marker = open(directory)
  expect(marker.wasPresent).toBe(false)
  marker.create()
  await expect.poll(() => open(directory).wasPresent).toBe(true)
  expect(open(directory, true).wasPresent).toBe(false)

  marker.revoke()
  expect(marker.mayExist).toBe(true)
  await expect.poll(() => marker.mayExist).toBe(false)
  marker.create()
  expect(marker.mayExist).toBe(false)
  expect(readdirSync(directory)).toEqual([])
})
