import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { hasJava } from '../../support/java.ts'
import { cliMain, installed, run, runOk } from '../../support/run.ts'
import { isCiTier } from '../../support/tier.ts'
import { installPythonClients } from './clients/toolchains.ts'

const timeoutMs = 900_000
const hint = 'its consumer example does not run'
const violationExitCode = 4

/** `build` returns the command. The bugs are those of the examples' README. */
const python = {
  folder: 'python',
  isInstalled: () => installed('python3', ['-m', 'venv', '--help'], hint),
  async build(cwd: string) {
    const interpreter = await installPythonClients()
    // Without an index, this only verifies that the shared environment has the example's versions.
    const args = ['-m', 'pip', 'install', '--no-index', '-r', 'requirements.txt']
    await runOk(interpreter, args, { cwd })
    return [interpreter, 'billing.py']
  },
  bug: ['billing.py', 'raise KafkaException(error)', 'print(error)'],
  fault: 'fatal-produce-error',
}

const java = {
  folder: 'java',
  isInstalled: hasJava,
  async build(cwd: string) {
    await runOk('mvn', ['-B', 'package', 'dependency:copy-dependencies'], { cwd, timeoutMs })
    return ['java', '-XX:TieredStopAtLevel=1', '-jar', 'target/billing.jar']
  },
  bug: ['src/main/java/Billing.java', '.get()', ''],
  fault: 'crash-in-flight',
}

const go = {
  folder: 'go',
  isInstalled: () => installed('go', ['version'], hint),
  async build(cwd: string) {
    await runOk('go', ['build'], { cwd, timeoutMs })
    return ['./billing']
  },
  bug: ['main.go', 'kgo.AllISRAcks())', 'kgo.LeaderAck()), kgo.DisableIdempotentWrite()'],
  fault: 'unreplicated-write',
}

function copyExample(folder: string): string {
  const cwd = mkdtempSync(join(tmpdir(), 'trimaran-example-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  cpSync(join(import.meta.dirname, '../../../examples/any-language', folder), cwd, {
    recursive: true,
  })
  return cwd
}

for (const { folder, isInstalled, build, bug, fault } of isCiTier ? [python] : [python, java, go]) {
  const testExample = async (cwd: string, options: readonly string[]) => {
    const args = [cliMain, 'test', 'billing.yaml', ...options, '--', ...(await build(cwd))]
    const { code, stdout, stderr } = await run(process.execPath, args, { cwd, timeoutMs })
    return { code, output: stdout + stderr }
  }

  describe.runIf(isInstalled())(`the ${folder} example`, { timeout: timeoutMs }, () => {
    test('passes', async () => {
      const options = isCiTier ? ['--fault', fault] : []
      const { code, output } = await testExample(copyExample(folder), options)
      expect(output).toMatch(new RegExp(`passed +${fault}[^]*Passed\\.`))
      expect(code).toBe(0)
    })

    test(`fails under ${fault} with a one-line bug`, async () => {
      const cwd = copyExample(folder)
      const [file, correct, wrong] = bug
      writeFileSync(join(cwd, file), readFileSync(join(cwd, file), 'utf8').replace(correct, wrong))
      const { code, output } = await testExample(cwd, ['--fault', fault])
      expect(output).toContain('At-least-once delivery is violated')
      expect(code).toBe(violationExitCode)
    })
  })
}
