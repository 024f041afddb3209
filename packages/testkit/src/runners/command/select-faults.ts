/** Combines the faults that a spec selects with those of the command line. */
import { allFaults, type FaultName, isOptIn } from '../../checker/faults/catalog.ts'
import { defaultInputFaults } from '../../checker/input/input-faults.ts'
import type { Spec } from '../../checker/spec/spec-types.ts'

/** These run by default, but leave out a check that depends on the application's contract. */
const stricterIfNamed: readonly FaultName[] = ['aborted-input', 'crash-in-flight']

/**
 * Correct applications commonly fail these: kafkajs, for example, includes only gzip, and many
 * applications halt rather than drop a valid record.
 */
const onlyIfNamed: readonly FaultName[] = [
  'duplicate-input',
  'compressed-input',
  'oversized-record',
]

const isSelected = ({ faults, include, except }: Spec['options'], name: FaultName): boolean =>
  !except?.includes(name) && (include?.includes(name) || (faults?.includes(name) ?? !isOptIn(name)))

/** Returns the faults that `--all-faults` adds. */
export const furtherFaults = (options: Spec['options']): FaultName[] =>
  allFaults()
    .map(({ name }) => name)
    .filter(name => isOptIn(name) && !defaultInputFaults.includes(name))
    .filter(name => !onlyIfNamed.includes(name))
    .filter(name => !isSelected(options, name) && !options.except?.includes(name))

export function selectFaults(
  options: Spec['options'],
  { only, runsAll }: { readonly only: readonly FaultName[]; readonly runsAll: boolean },
): Spec['options'] {
  const { faults, include = [], except = [] } = options
  const stricter = stricterIfNamed.filter(name => isSelected(options, name))
  return {
    ...options,
    include: [
      ...include,
      ...(faults ? [] : defaultInputFaults),
      ...(runsAll ? [...furtherFaults(options), ...stricter] : []),
      // Naming a fault makes it stricter, so a rerun names only those that the spec leaves out.
      ...only.filter(name => !isSelected(options, name)),
    ],
    except: except.filter(name => !only.includes(name)),
  }
}
