/** The faults in which input is scarce. */
import { assertionError } from '../fault-report.ts'
import type { Facts } from '../plan/fault.ts'
import { channelOf } from '../scenario.ts'
import type { SpecRun } from './spec-run.ts'
import { type InputPlan, type InputScenario, isDerived, middleRecord } from './input-scenario.ts'
import type { Spec } from '../spec/spec-types.ts'
import { type Entry, findCallStream, findStream, split, stepped } from './stream.ts'

/** Exceeds the common poll and idle timeouts of up to 10 s. */
const defaultIdleMs = 15_000
/** Exceeds a poll timeout of 1 s, so that the first poll is empty. */
const emptyMs = 2000
const recordIntervalMs = 200
const singleRecordsMax = 7

const idleMsOf = ({ idleMs, options }: Spec): number => idleMs ?? options.outageMs ?? defaultIdleMs

async function trickle(run: SpecRun, entries: readonly Entry[]): Promise<void> {
  await run.write(entries.slice(0, -singleRecordsMax))
  for (const entry of entries.slice(-singleRecordsMax)) {
    await run.write([entry])
    await run.sleep(recordIntervalMs)
  }
}

export function planIdleInput(spec: Spec, facts: Facts): InputPlan {
  const idleMs = idleMsOf(spec)
  const stream = findStream(spec, facts)
  if (typeof stream === 'string') {
    if (!spec.inputs.some(each => 'target' in each && each.records.length > 1)) return stream
    const label = 'an idle period between calls'
    const pauses = spec.inputs.map(middleRecord)
    const afterCall: InputScenario['afterCall'] = async (run, record) => {
      if (pauses.includes(record)) await run.idle(idleMs, { closesConnections: true })
    }
    return [{ label, afterCall }]
  }
  const [first, rest] = split(stream)
  return [
    stepped('an empty topic, single records and an idle period', stream, async run => {
      await run.start()
      await run.sleep(emptyMs)
      await trickle(run, first)
      await run.idle(idleMs, { closesConnections: true })
      await run.write(rest)
    }),
  ]
}

async function requireOutput(run: SpecRun, spec: Spec, subject: string): Promise<void> {
  const timeoutsMs = spec.expectations.flatMap(each => each.guarantees[0]?.options.timeoutMs ?? [])
  const timeoutMs = timeoutsMs.length > 0 ? Math.max(...timeoutsMs) : run.timeoutMs
  if (await run.untilProcessed(timeoutMs)) return
  throw assertionError(
    `The output of ${subject} is incomplete after ${Math.round(timeoutMs)} ms without further input. Flush a partial batch on a timer, or list sparse-input in except if the application waits for later records by design.`,
  )
}

function planSparseCalls(spec: Spec): InputPlan | undefined {
  const input = findCallStream(spec)
  if (input === undefined) return undefined
  if (input !== spec.inputs.findLast(each => 'target' in each))
    return 'the output may depend on the calls of a later input'
  // An odd number of records rarely fills a batch.
  const pauses = [input.records[0], input.records[2 * Math.floor(input.records.length / 4)]]
  return [
    {
      label: 'output is required before more calls arrive',
      afterCall: async (run, record) => {
        if (!pauses.includes(record)) return
        await run.note('waiting for the output of the calls so far')
        await requireOutput(run, spec, 'the acknowledged calls')
      },
    },
  ]
}

export function planSparseInput(spec: Spec, facts: Facts): InputPlan {
  const stream = findStream(spec, facts)
  if (!isDerived(spec)) return 'listed output may depend on later records'
  if (typeof stream === 'string') return planSparseCalls(spec) ?? stream
  const [first, rest] = split(stream)
  return [
    stepped('output is required before more input arrives', stream, async run => {
      await run.start()
      for (const entries of [first.slice(0, 1), first.slice(1)]) {
        await trickle(run, entries)
        await requireOutput(run, spec, `the records in ${run.topic}`)
      }
      const newestInstance = (): number =>
        Math.max(...channelOf(run.cluster).progress().connectedIds)
      const instance = newestInstance()
      await run.idle(idleMsOf(spec), { closesConnections: false })
      await run.write(rest)
      await run.untilProcessed()
      if (newestInstance() !== instance)
        throw assertionError(
          `The application exited after ${run.topic} became idle. Keep polling after an empty poll or a timeout, or list sparse-input in except if it exits by design.`,
        )
    }),
  ]
}
