/** Lets one set of settings serve all pods of a StatefulSet, which differ only in the number at the end of their names. */
import { Settings } from '@trimaran/metadata'
import { nodeIdMax } from './listeners.ts'
import { badConfig } from './notices.ts'

/** Only these keys are searched, since a password or a pattern may have braces of its own. */
const templateKeys = [
  'listeners',
  'advertised.listeners',
  'node.advertised.listener',
  'broker.rack',
  'http.allowed.hosts',
]
/** `${ordinal}` is a shell's, and is reported as a placeholder that nobody has filled in. */
const template = /(?<!\$)\{ordinal([^}]*)\}/g

/** Returns the id that is given or follows from `node.ordinal`, and fills the ordinal into `given`. */
export function applyOrdinal(given: Map<string, string>, givenId: number | null): number | null {
  const offset = new Settings(given).number('node.id.offset')
  const named = ordinalOf(given.get('node.ordinal') ?? '')
  const nodeId = named === null ? givenId : offset + named
  if (named !== null && givenId !== null && givenId !== nodeId) {
    throw badConfig(
      `node.id is ${givenId}, but node.ordinal ${named} and node.id.offset ${offset} make it ${nodeId}; keep node.id or node.ordinal`,
    )
  }
  if (offset > 0 && (nodeId === null || nodeId < offset)) {
    throw badConfig(
      `node.id.offset is added to node.ordinal, which is missing; set that to the name of the pod`,
    )
  }
  if (nodeId !== null && nodeId > nodeIdMax)
    throw badConfig(`node.ordinal and node.id.offset make the id ${nodeId}; use 0 to ${nodeIdMax}`)
  for (const key of templateKeys) {
    const filled = given.get(key)?.replaceAll(template, (whole, rule: string) => {
      if (nodeId === null) throw badConfig(`${key}: ${whole} needs node.ordinal or node.id`)
      return valueOf(`${key}: ${whole}`, rule, nodeId - offset)
    })
    if (filled !== undefined) given.set(key, filled)
  }
  return nodeId
}

function ordinalOf(text: string): number | null {
  if (text === '') return null
  const [, digits] = /^(?:[^.]+-)?(\d+)(?:\.[a-z].*)?$/i.exec(text) ?? []
  if (digits !== undefined) return Number(digits)
  throw badConfig(
    `node.ordinal: '${text}' is neither a number nor the name of a StatefulSet's pod, such as kafka-0`,
  )
}

function valueOf(where: string, rule: string, ordinal: number): string {
  if (/^(?:\+\d+)?$/.test(rule)) return String(ordinal + Number(rule))
  if (!rule.startsWith(':'))
    throw badConfig(`${where} is none of {ordinal}, {ordinal+NUMBER} and {ordinal:FIRST|SECOND|…}`)
  const item = rule.slice(1).split('|')[ordinal]?.trim() ?? ''
  if (item !== '') return item
  throw badConfig(`${where} has no item for ordinal ${ordinal}; list one for each pod, from 0 on`)
}
