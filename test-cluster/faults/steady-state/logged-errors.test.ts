import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { LoggedErrors } from './logged-errors.ts'

test('errors and crash output are reported once their line is complete', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-logged-errors-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'node.log')
  const errors = new LoggedErrors([path])
  appendFileSync(path, '{"level":40,"msg":"a warning"}\n{"level":50,')
  expect(errors.read()).toEqual([])
  appendFileSync(path, '"internalError":true}\nSegmentation fault\n')
  expect(errors.read()).toEqual(['{"level":50,"internalError":true}', 'Segmentation fault'])
})

test('a tiering failure is tolerated if the controller is its reason, but not otherwise', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-logged-errors-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const path = join(directory, 'node.log')
  const line = reason => JSON.stringify({ level: 50, reason, msg: 'tiered storage keeps failing' })
  appendFileSync(path, `${line('controller')}\n${line('other')}\n`)
  expect(new LoggedErrors([path]).read()).toEqual([line('other')])
})
