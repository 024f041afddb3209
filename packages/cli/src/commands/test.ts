import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { exitCodes, UsageError } from '@trimaran/common/tool'
import { onInterrupt } from '@trimaran/runtime/platform/interrupts'
import { writeStdout } from '@trimaran/terminal/output'
import { readText } from '@trimaran/terminal/read-text'
import { readSpec, SpecSweep } from '@trimaran/testkit/runners/command/spec-sweep'
import { formatJunit, formatJunitError } from '../spec-test/junit.ts'
import { rerunCommand } from '../spec-test/rerun-command.ts'
import { SweepScreen } from '../spec-test/sweep-screen.ts'
import { interruptedVerdict, verdictOf } from '../spec-test/sweep-verdict.ts'

interface Options {
  readonly fault: readonly string[]
  readonly scenario: readonly string[]
  readonly allFaults?: boolean
  readonly bail?: boolean
  readonly junit?: string
  readonly jobs?: number
  readonly profile: 'full' | 'quick'
  readonly shard?: string
}

/** Finds a bad path before the run, and removes the results of an earlier one. */
function clearReport(file: string): void {
  try {
    // If the option's value is forgotten, it takes the name of the spec.
    if (statSync(file, { throwIfNoEntry: false })?.isFile() && !/^\s*(<|$)/.test(readText(file)))
      throw new Error('the file exists, and is not XML')
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, '')
  } catch (error) {
    throw new UsageError(`--junit cannot write ${file}: ${(error as Error).message}`)
  }
}

export async function runTest(
  file: string,
  command: readonly string[],
  options: Options,
): Promise<void> {
  const { junit } = options
  if (junit !== undefined) clearReport(junit)
  try {
    await runSweep(file, command, options)
  } catch (error) {
    if (junit !== undefined) writeFileSync(junit, formatJunitError(basename(file), error as Error))
    throw error
  }
}

async function runSweep(
  file: string,
  command: readonly string[],
  {
    fault: only,
    scenario: scenarios,
    allFaults: runsAll = false,
    bail = false,
    junit,
    jobs,
    profile,
    shard,
  }: Options,
): Promise<void> {
  const spec = readSpec(file, readText(file))
  const interrupt = new AbortController()
  const screen = new SweepScreen(process.stdout)
  const sweep = new SpecSweep(spec, {
    command,
    only,
    scenarios,
    runsAll,
    bail,
    jobs,
    profile,
    shard,
    signal: interrupt.signal,
    rerun: args => rerunCommand([file, ...(runsAll ? ['--all-faults'] : []), ...args], command),
    onStatus: (fault, status) => screen.setStatus(fault, status),
    onReport: report => screen.printReport(report),
  })
  onInterrupt(() => interrupt.abort())
  const { running, omission } = sweep.selection
  screen.start(spec.name, running.length + 1)
  const reports = await sweep.run().finally(() => screen.stop())
  const verdict = interrupt.signal.aborted
    ? interruptedVerdict
    : verdictOf(reports, spec.options, only.length > 0)
  screen.printSummary(reports, verdict.text)
  if (omission !== null) screen.print(omission)
  if (verdict.exitCode === exitCodes.done) screen.printSuggestion(sweep.suggestedFaults)
  if (junit !== undefined) writeFileSync(junit, formatJunit(spec.name, reports))
  // An abandoned scenario may still be waiting for its timeout.
  await writeStdout('')
  process.exit(verdict.exitCode)
}
