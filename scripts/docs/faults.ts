import { faults } from '../../packages/testkit/src/checker/faults/catalog.ts'
import type { Fault, Variant } from '../../packages/testkit/src/checker/plan/fault.ts'
import { code, codeList, type Regions, table } from './markdown.ts'

const marks = { command: 'commands', spec: 'specs' }

function describeVariant({ summary, only, adds = [] }: Variant): string[] {
  const notes = [...(only ? [marks[only]] : []), ...adds.map(kind => `+${kind}`)]
  if (summary === undefined) return []
  return [`${summary}${notes.length > 0 ? ` *(${notes.join(', ')})*` : ''}.`]
}

function rowOf({ name, description, finds, only, variants, triggers }: Fault): string[] {
  return [
    `${code(name)}${triggers ? '†' : ''}${only ? ` *(${marks[only]})*` : ''}`,
    [description, ...variants.flatMap(describeVariant)].join(' '),
    finds,
  ]
}

export function faultRegions(): Regions {
  const selected = (optIn: Fault['optIn']): string =>
    table(
      ['Fault', 'Scenarios', 'Typical bug'],
      faults.filter(each => each.optIn === optIn).map(rowOf),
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
