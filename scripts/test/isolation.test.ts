import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { measuresMemory, needsIsolation } from '../tiers/isolation.ts'

const testFile = 'packages/a/test/a.test.ts'

function isIsolated(files, check = needsIsolation) {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-isolation-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true })
    writeFileSync(join(directory, path), text)
  }
  return check(testFile, directory)
}

test.each([
  ['vi.useFakeTimers()', true],
  ["vi.stubEnv('TZ', 'UTC')", true],
  ["process.env['TZ'] = 'UTC'", true],
  ["vi.spyOn(process, 'platform', 'get')", true],
  ["process.once('SIGTERM', stop)", true],
  ['process.memoryUsage()', true],
  ["import { test } from 'trimaran/vitest'", true],
  ["process.env['TZ'] === 'UTC'", false],
  ["vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', address)", false],
  ["vi.spyOn(process, 'stdin', 'get')", false],
  ["vi.spyOn(log, 'read')", false],
  ["process.on('exit', stopLeftovers)", false],
])('a file with %s is isolated: %s', (text, expected) => {
  expect(isIsolated({ [testFile]: text })).toBe(expected)
})

test.each([
  ['process.memoryUsage()', true],
  ['process.cpuUsage()', false],
])('a file with %s measures memory: %s', (text, expected) => {
  expect(isIsolated({ [testFile]: text }, measuresMemory)).toBe(expected)
})

test('a helper isolates the files that import it, but the code under test does not', () => {
  const files = {
    'packages/a/src/clock.ts': 'globalThis.setTimeout',
    'packages/a/test/helper.ts': "import './a.test.ts'; import '@trimaran/test-support/a/timers'",
    'test-support/src/a/timers.ts': 'vi.useFakeTimers()',
  }
  expect(isIsolated({ ...files, [testFile]: "import { a } from './helper.ts'" })).toBe(true)
  expect(isIsolated({ ...files, [testFile]: "import { a } from '../src/clock.ts'" })).toBe(false)
})
