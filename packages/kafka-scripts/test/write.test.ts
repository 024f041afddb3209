import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import { expect, onTestFinished, test } from 'vitest'
import { writeScripts } from '../src/write.ts'

test('a config directory that cannot be written is reported as a CliError', () => {
  const home = mkdtempSync(join(tmpdir(), 'trimaran-scripts-'))
  onTestFinished(() => rmSync(home, { recursive: true, force: true }))
  // Unlike missing permissions, a file at the directory's path also makes the write fail for root.
  const config = join(home, 'config')
  writeFileSync(config, '')
  const write = (): void => writeScripts(join(home, 'bin'))

  expect(write).toThrow(CliError)
  expect(write).toThrow(`The sample configs cannot be written to ${config}: `)
  expect(existsSync(join(home, 'bin', 'kafka-topics.sh'))).toBe(true)
})
