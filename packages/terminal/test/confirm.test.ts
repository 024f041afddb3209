import { PassThrough } from 'node:stream'
import { expect, test } from 'vitest'
import { confirm } from '../src/confirm.ts'

function terminalWith(text: string, isTTY: boolean) {
  const input = Object.assign(new PassThrough(), { isTTY })
  input.end(text)
  return { input, output: new PassThrough() }
}

test.each([
  ['yes\n', true],
  [' yes \r\n', true],
  ['y\n', false],
  ['no\nyes\n', false],
  ['\n', false],
  ['', false],
])('typing %j in a terminal is consent: %s', async (text, expected) => {
  expect(await confirm('Lose them?', {}, terminalWith(text, true))).toBe(expected)
})

test.each(['\u0003', '\u0004'])('the control key %j is not consent', async key => {
  const input = Object.assign(new PassThrough(), { isTTY: true })
  const output = Object.assign(new PassThrough(), { isTTY: true })
  input.write(key)
  expect(await confirm('Lose them?', {}, { input, output })).toBe(false)
})

test.each(['', 'no\n', 'yes\n'])('without a terminal, the input %j is not consent', async text => {
  const terminal = terminalWith(text, false)
  expect(await confirm('Lose them?', {}, terminal)).toBe(false)
  expect(String(terminal.output.read())).toMatch(/^Lose them\? .*without a terminal/)
})

test.each([true, false])('--yes is consent, and skips the prompt (terminal: %s)', async isTTY => {
  const terminal = terminalWith('no\n', isTTY)
  expect(await confirm('Lose them?', { yes: true }, terminal)).toBe(true)
  expect(terminal.output.read()).toBeNull()
})
