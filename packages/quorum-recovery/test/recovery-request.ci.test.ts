import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { requestRecovery } from '../src/recovery-request.ts'

test('a recovery request is not written through a symbolic link', async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'trimaran-recovery-request-'))
  onTestFinished(() => fs.rmSync(directory, { recursive: true }))
  const at = name => join(directory, name)
  fs.writeFileSync(at('other'), 'unchanged')
  fs.symlinkSync(at('other'), at('recovery-request.tmp'))

  const result = requestRecovery(directory)
  await expect.poll(() => fs.existsSync(at('recovery-request')), { timeout: 3000 }).toBe(true)
  fs.writeFileSync(at('outcome'), '{"formerLog":null}')
  fs.renameSync(at('outcome'), at('recovery-outcome'))

  expect(await result).toEqual({ formerLog: null })
  expect(fs.readFileSync(at('other'), 'utf8')).toBe('unchanged')
})
