/** Combines a test's options and the command line into the faults that run. */
import type { FaultName } from '../../cluster/fault-api.ts'
import { faults } from '../faults/catalog.ts'
import type { Fault } from '../plan/fault.ts'
import type { UnderFaultsOptions } from './options.ts'

export interface CommandLineSelection {
  /** If not empty, only these faults run. */
  readonly only: readonly FaultName[]
  /** Adds the opt-in faults. */
  readonly runsAll: boolean
}

export interface Selection {
  /** The faults of a complete run, of which a rerun executes only some. */
  readonly complete: readonly Fault[]
  readonly running: readonly Fault[]
  /** The faults that `--all-faults` adds. */
  readonly further: readonly Fault[]
  /** Says which faults the `quick` profile leaves out, if any. */
  readonly omission: string | null
  readonly excluded: readonly Fault[]
  readonly requested: readonly FaultName[]
}

/** The `quick` profile: the faults that expose the most common bugs, and wait for no long timer. */
const quickFaults: ReadonlySet<FaultName> = new Set([
  'lost-produce-response',
  'retriable-produce-error',
  'fatal-produce-error',
  'unreplicated-write',
  'redelivery',
  'crash-before-commit',
  'crash-after-commit',
  'bootstrap-node-down',
  'aborted-input',
])
const usualSeconds = 10

/** Only orders the faults, so it need not be accurate. */
export const expectedSeconds = ({ name, seconds = usualSeconds }: Fault): number =>
  quickFaults.has(name) ? 1 : seconds

const parseShard = (shard: string): number[] =>
  /^([1-9]\d*)\/([1-9]\d*)$/.exec(shard)?.slice(1).map(Number) ?? []

export function isShard(shard: unknown): boolean {
  const [index = 1, count = 0] = typeof shard === 'string' ? parseShard(shard) : []
  return index <= count
}

/** Deals the faults out by duration. Nothing that differs between machines may affect this. */
function takeShard(selected: readonly Fault[], shard = '1/1'): Fault[] {
  const [index = 1, count = 1] = parseShard(shard)
  const longestFirst = selected.toSorted((a, b) => expectedSeconds(b) - expectedSeconds(a))
  return selected.filter(fault => longestFirst.indexOf(fault) % count === index - 1)
}

export const faultOfScenario = (name: string): string => name.split('/', 1).join()

/** Only `trimaran test` has a command line. */
export function selectFaults(
  options: UnderFaultsOptions,
  commandLine?: CommandLineSelection,
): Selection {
  const { faults: listed, include = [], except = [], scenarios = [] } = options
  const isDefault = ({ optIn, only }: Fault): boolean =>
    optIn === undefined && (only !== 'spec' || commandLine !== undefined)
  const allowed = faults.filter(({ name }) => !except.includes(name))
  const usual = allowed.filter(
    fault => include.includes(fault.name) || (listed?.includes(fault.name) ?? isDefault(fault)),
  )
  const further = allowed.filter(fault => fault.optIn === '--all-faults' && !usual.includes(fault))
  const only = [...(commandLine?.only ?? []), ...scenarios.map(faultOfScenario)]
  const rerun = faults.filter(({ name }) => only.includes(name))
  const added = [
    ...(commandLine?.runsAll
      ? [...further, ...usual.filter(each => each.isStricterIfRequested)]
      : []),
    // A request makes a fault stricter, so a rerun requests only those that the options leave out.
    ...rerun.filter(fault => !usual.includes(fault)),
  ]
  const complete = faults.filter(fault => usual.includes(fault) || added.includes(fault))
  const requested = [...(listed ?? []), ...include, ...added.map(({ name }) => name)]
  const omitted =
    options.profile === 'quick' && only.length === 0
      ? complete.filter(({ name }) => !quickFaults.has(name) && !requested.includes(name))
      : []
  const names = omitted.map(({ name }) => name).join(', ')
  const selected = only.length > 0 ? rerun : complete.filter(fault => !omitted.includes(fault))
  return {
    complete,
    running: takeShard(selected, options.shard),
    omission: names === '' ? null : `The quick profile leaves out these faults: ${names}.`,
    further,
    excluded: faults.filter(fault => !allowed.includes(fault) && !rerun.includes(fault)),
    requested,
  }
}

/** A run without any fault would pass, although it has tested nothing. */
export function findEmptySelection(
  options: UnderFaultsOptions,
  commandLine?: CommandLineSelection,
): string | null {
  if (selectFaults(options, commandLine).running.length > 0) return null
  const { running, omission } = selectFaults({ ...options, shard: '1/1' }, commandLine)
  if (running.length > 0)
    return `the shard ${options.shard} is empty. Use at most one shard for each fault, of which the test has ${running.length}`
  return `no fault is selected${omission === null ? '' : ' in the quick profile'}`
}
