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
  readonly excluded: readonly Fault[]
  readonly requested: readonly FaultName[]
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
  return {
    complete,
    running: only.length > 0 ? rerun : complete,
    further,
    excluded: faults.filter(fault => !allowed.includes(fault) && !rerun.includes(fault)),
    requested: [...(listed ?? []), ...include, ...added.map(({ name }) => name)],
  }
}
