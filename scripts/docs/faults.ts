import { faults } from '../../packages/testkit/src/checker/faults/catalog.ts'
import type { Fault } from '../../packages/testkit/src/checker/plan/fault.ts'
import { code, codeList, type Regions, table } from './markdown.ts'

/** Returns a row for the fault's basic scenario, and one for each variant that has a summary. */
function rowsOf({ name, description, finds, only, variants, triggers }: Fault): string[][] {
  const further = variants.flatMap(({ summary, only: needs = only, adds = [] }) =>
    summary === undefined ? [] : [[code(name), `${summary}.`, needs ?? '', adds.join(', '), '']],
  )
  return [[`${code(name)}${triggers ? '†' : ''}`, description, only ?? '', '', finds], ...further]
}

export function faultRegions(): Regions {
  const selected = (optIn: Fault['optIn']): string =>
    table(
      ['Fault', 'Scenario', 'Needs', 'Also causes', 'Typical bug'],
      faults.filter(each => each.optIn === optIn).flatMap(rowsOf),
    )
  const kinds = Map.groupBy(faults, ({ kind }) => kind)
  const added = new Set(faults.flatMap(({ variants }) => variants.flatMap(each => each.adds ?? [])))
  return {
    default: selected(undefined),
    'all-faults': selected('--all-faults'),
    include: selected('include'),
    kinds: table(
      ['Kind', 'Faults'],
      [...added].map(kind => [kind, codeList((kinds.get(kind) ?? []).map(({ name }) => name))]),
    ),
  }
}
