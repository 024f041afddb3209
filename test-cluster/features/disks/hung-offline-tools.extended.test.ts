import { execFileSync, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'

const main = fileURLToPath(new URL('../../../packages/cli/src/main.ts', import.meta.url))

test(
  'offline tools name the path on which they hang',
  { tags: 'needs-posix', timeout: 120_000 },
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'hung-disk-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    // Opening a named pipe blocks, because it has no writer.
    const path = join(directory, '00000000000000000000.log')
    execFileSync('mkfifo', [path])
    const outputs = [
      ['dump-log', path],
      ['import', directory, '--config', path],
      ['quorum', 'recover', '--config', path],
      ['script', 'kafka-dump-log', '--files', path],
      ['script', 'kafka-storage', 'info', '--config', path],
    ].map(args => {
      const child = spawn(process.execPath, [main, ...args], { cwd: directory })
      onTestFinished(() => void child.kill('SIGKILL'))
      const output = { args, stderr: '' }
      child.stderr.on('data', data => (output.stderr += data))
      return output
    })
    const warning = `warning: I/O on ${path} has not completed for 30 s.`
    await expect
      .poll(() => outputs.filter(({ stderr }) => !stderr.includes(warning)), { timeout: 90_000 })
      .toEqual([])
  },
)
