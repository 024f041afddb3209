import { formatTextLogLine } from '@trimaran/runtime/log-text'
import { expect, test } from 'vitest'
import { fatalMessage } from '../src/processes/node-log.ts'

test.each([
  ['{"level":60,"msg":"node stops at once","err":{"message":"no space"}}\n', 'no space'],
  ['10:00:00.000 FATAL node stops at once: no space\n    at write (disk.ts:1:1)\n', 'no space'],
  ['10:00:00.000 FATAL fault injected: power loss\n', 'fault injected: power loss'],
  ['error: log.format is wrong\n', 'log.format is wrong'],
  ['10:00:00.000 FATAL earlier\n10:00:01.000 INFO  node stopped\n', null],
  ['', null],
])('the fatal error in the log %j is %j', (log, words) => {
  expect(fatalMessage(log)).toBe(words)
})

test('a text log escapes the control characters of an error', () => {
  const event = { level: 40, time: '2026-01-01T10:00:00.000Z', msg: 'refused' }
  const json = JSON.stringify({ ...event, err: { message: 'group \u001b[2J' } })
  expect(formatTextLogLine(json, [])).toBe('10:00:00.000 WARN  refused: group \\x1b[2J\n')
})
