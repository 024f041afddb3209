/**
 * Lets all pods of a StatefulSet share one configuration, using the ordinal at the end of the pod
 * name.
 */
import { Settings } from '@trimaran/metadata'
import { nodeIdMax } from './listeners.ts'
import { badConfig } from './notices.ts'

/** Only these keys are templates, because a password or a pattern may contain braces. */
const templateKeys = [
  'listeners',
  'advertised.listeners',
  'node.advertised.listener',
  'broker.rack',
  'http.allowed.hosts',
]
/** `${ordinal}` is shell syntax, and is reported as an unresolved placeholder instead. */
const template = /(?<!\$)\{ordinal([^}]*)\}/g

/**
 * Returns the node id, either configured or derived from `node.ordinal`, and expands the ordinal
 * templates in `given`.
 */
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
    throw badConfig(`node.id.offset requires node.ordinal; set node.ordinal to the name of the pod`)
  }
  if (nodeId !== null && nodeId > nodeIdMax)
    throw badConfig(
      `node.ordinal and node.id.offset result in node id ${nodeId}; it must be between 0 and ${nodeIdMax}`,
    )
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
    throw badConfig(
      `${where} is not one of {ordinal}, {ordinal+NUMBER} and {ordinal:FIRST|SECOND|…}`,
    )
  const item = rule.slice(1).split('|')[ordinal]?.trim() ?? ''
  if (item !== '') return item
  throw badConfig(
    `${where} has no item for ordinal ${ordinal}; list one for each pod, starting at 0`,
  )
}
