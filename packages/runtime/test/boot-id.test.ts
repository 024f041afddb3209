import children from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { expect, test, vi } from 'vitest'

let importCount = 0

/** Returns what a new process would find on a machine without /proc. */
async function bootOn(
  platform,
  stdout,
  { dev = 42, status = 0, nowMs = 1e12, uptimeSeconds = 99 } = {},
) {
  const url = new URL(`../src/platform/boot-id.ts?copy=${++importCount}`, import.meta.url)
  const { currentBoot } = await import(url.href)
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform)
  vi.spyOn(fs, 'readFileSync').mockImplementation(() => {
    throw new Error('no /proc')
  })
  vi.spyOn(fs, 'statSync').mockReturnValue({ dev })
  vi.spyOn(children, 'spawnSync').mockReturnValue({ status, stdout })
  vi.spyOn(Date, 'now').mockReturnValue(nowMs)
  vi.spyOn(os, 'uptime').mockReturnValue(uptimeSeconds)
  syncBuiltinESMExports()
  try {
    return currentBoot()
  } finally {
    vi.restoreAllMocks()
    syncBuiltinESMExports()
  }
}

const counter = value => `\r\nHKEY_LOCAL_MACHINE\\X\r\n    BootId    REG_DWORD    0x${value}\r\n`

test('macOS reports its boot session, for the system volume only', async () => {
  const id = crypto.randomUUID().toUpperCase()
  expect(await bootOn('darwin', `${id}\n`)).toEqual({ id, device: 42 })
})

test('on Windows, a reboot changes the ID even if the counter or the clock repeats', async () => {
  const idOf = async (value, times) => (await bootOn('win32', counter(value), times)).id
  const id = await idOf(1)
  expect(await idOf(1, { nowMs: 1e12 + 60_015, uptimeSeconds: 159 })).toBe(id)
  expect(await idOf(1, { nowMs: 1e12 + 5_000 })).not.toBe(id)
  expect(await idOf(2)).not.toBe(id)
})

test('there is no boot ID if volumes cannot be distinguished', async () => {
  expect(await bootOn('win32', counter(1), { dev: 0 })).toBeNull()
})

test.for([
  ['darwin', '', 0],
  ['darwin', 'unknown oid', 0],
  ['darwin', '00000000-0000-0000-0000-000000000000', 0],
  ['win32', 'Access is denied.', 0],
  ['win32', counter(1), null],
])('%s has no boot ID after the output %j with status %s', async ([platform, output, status]) => {
  expect(await bootOn(platform, output, { status })).toBeNull()
})
