import assert from 'node:assert/strict'
import { describe, expect, test } from 'vitest'
import { measured, seconds } from '../../support/run.ts'
import { hasToolchain } from './builds.ts'
import { frameworks } from './frameworks.ts'
import { hasPostgres } from './postgres.ts'
import { runFramework, sweepTimeoutMs } from './run-framework.ts'

const violationExitCode = 4
/** The scenarios mostly wait for the frameworks' timers. */
const jobs = '4'
/** The first run also downloads and builds the application. */
const timeout = sweepTimeoutMs + 600_000

for (const framework of frameworks) {
  const canRun = hasToolchain(framework.language) && (!framework.needsPostgres || hasPostgres())
  const fixed = framework.fixedBug ? [framework.fixedBug] : []
  const bugs = framework.unfixedBug ? [...fixed, framework.unfixedBug] : fixed

  /** Returns the output, which is also the message if the exit code differs. */
  const runExpecting = async (exitCode: number, version: string, options: readonly string[]) => {
    const { code, stdout, stderr, elapsedMs } = await runFramework(framework, version, options)
    measured(`${framework.name} ${version}: exit code ${code} after ${seconds(elapsedMs)}`)
    assert.equal(code, exitCode, stdout + stderr)
    return stdout + stderr
  }

  describe.runIf(canRun)(`the ${framework.name} application`, { timeout }, () => {
    for (const { version, fault, scenario, cause } of bugs) {
      test(`loses records on ${version} under ${fault}, because ${cause}`, async () => {
        const options = scenario ? ['--scenario', `${fault}/${scenario}`] : ['--fault', fault]
        const output = await runExpecting(violationExitCode, version, options)
        expect(output).toMatch(/At-least-once delivery is violated.*\s+Missing/)
      })
    }

    test(`passes the default faults on ${framework.version}`, async () => {
      const output = await runExpecting(0, framework.version, ['--jobs', jobs])
      // A fault that does not apply also exits with 0.
      for (const fault of ['crash-before-commit', ...fixed.map(bug => bug.fault)])
        expect(output).toMatch(new RegExp(`passed +${fault} `))
    })
  })
}
