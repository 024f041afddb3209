/** The faults in which input is scarce. */
import { assertionError } from '../faults/fault-report.ts'
import { channelOf, type Usage } from '../faults/scenario.ts'
import type { InputRun } from './input-run.ts'
import { type InputPlan, isDerived } from './input-scenario.ts'
import type { Spec } from './spec-types.ts'
import { type Entry, findStream, split, stepped } from './stream.ts'

/** Exceeds the common poll and idle timeouts of up to 10 s. */
const defaultIdleMs = 15_000
/** Exceeds a poll timeout of 1 s, so that the first poll is empty. */
const emptyMs = 2000
const recordIntervalMs = 200
const singleRecordsMax = 7

const idleMsOf = ({ options }: Spec): number => options.outageMs ?? defaultIdleMs

async function trickle(run: InputRun, entries: readonly Entry[]): Promise<void> {
  await run.write(entries.slice(0, -singleRecordsMax))
  for (const entry of entries.slice(-singleRecordsMax)) {
    await run.write([entry])
    await run.sleep(recordIntervalMs)
  }
}

export function planIdleInput(spec: Spec, usage: Usage): InputPlan {
  const idleMs = idleMsOf(spec)
  const stream = findStream(spec, usage)
  if (typeof stream === 'string') {
    if (!spec.inputs.some(each => 'target' in each && each.records.length > 1)) return stream
    const label = 'an idle period between calls'
    return [{ scenario: { label, trigger: 'accepted' }, idleMs }]
  }
  const [first, rest] = split(stream)
  return [
    stepped('an empty topic, single records and an idle period', stream, async run => {
      await run.start()
      await run.sleep(emptyMs)
      await trickle(run, first)
      await run.note(`no input arrives for ${idleMs} ms`)
      await channelOf(run.cluster).call('closeIdleConnections', idleMs)
      await run.write(rest)
    }),
  ]
}

export function planSparseInput(spec: Spec, usage: Usage): InputPlan {
  const stream = findStream(spec, usage)
  if (typeof stream === 'string') return stream
  if (!isDerived(spec)) return 'listed output may depend on later records'
  const [first, rest] = split(stream)
  const timeoutsMs = spec.expectations.flatMap(each => each.guarantees[0]?.options.timeoutMs ?? [])
  return [
    stepped('output is required before more input arrives', stream, async run => {
      const timeoutMs = timeoutsMs.length > 0 ? Math.max(...timeoutsMs) : run.timeoutMs
      await run.start()
      for (const entries of [first.slice(0, 1), first.slice(1)]) {
        await trickle(run, entries)
        if (!(await run.untilProcessed(timeoutMs)))
          throw assertionError(
            `The output of the records in ${run.topic} is incomplete after ${Math.round(timeoutMs)} ms without further input. Flush a partial batch on a timer, or list sparse-input in except if the application waits for later records by design.`,
          )
      }
      const newestInstance = (): number =>
        Math.max(...channelOf(run.cluster).progress().connectedIds)
      const instance = newestInstance()
      await run.note(`no input arrives for ${idleMsOf(spec)} ms`)
      await run.sleep(idleMsOf(spec))
      await run.write(rest)
      await run.untilProcessed()
      if (newestInstance() !== instance)
        throw assertionError(
          `The application exited after ${run.topic} became idle. Keep polling after an empty poll or a timeout, or list sparse-input in except if it exits by design.`,
        )
    }),
  ]
}
