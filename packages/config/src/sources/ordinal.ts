/**
 * Lets all pods of a StatefulSet share one configuration, using the ordinal at the end of the pod
 * name.
 */
import { Settings } from '@trimaran/metadata'
import { nodeIdMax } from '../network/listeners.ts'
import { badConfig } from '../notices.ts'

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
 * templates in `properties`.
 */
export function applyOrdinal(
  properties: Map<string, string>,
  givenId: number | null,
): number | null {
  const offset = new Settings(properties).number('node.id.offset')
  const configuredOrdinal = parseOrdinal(properties.get('node.ordinal') ?? '')
  const nodeId = configuredOrdinal === null ? givenId : offset + configuredOrdinal
  if (configuredOrdinal !== null && givenId !== null && givenId !== nodeId) {
    throw badConfig(
      `node.id is ${givenId}, but node.ordinal ${configuredOrdinal} and node.id.offset ${offset} make it ${nodeId}; keep node.id or node.ordinal`,
    )
  }
  if (offset > 0 && (nodeId === null || nodeId < offset)) {
    throw badConfig(
      `node.id.offset requires node.ordinal; set node.ordinal to the name of the pod, which ends in its ordinal`,
    )
  }
  if (nodeId !== null && nodeId > nodeIdMax)
    throw badConfig(
      `node.ordinal and node.id.offset result in node id ${nodeId}; it must be between 0 and ${nodeIdMax}`,
    )
  for (const key of templateKeys) {
    const expanded = properties.get(key)?.replaceAll(template, (match, rule: string) => {
      if (nodeId === null) throw badConfig(`${key}: ${match} needs node.ordinal or node.id`)
      return expandTemplate(`${key}: ${match}`, rule, nodeId - offset)
    })
    if (expanded !== undefined) properties.set(key, expanded)
  }
  return nodeId
}

export function parseOrdinal(text: string): number | null {
  if (text === '') return null
  const [, digits] = /^(?:[^.]+-)?(\d+)(?:\.[a-z].*)?$/i.exec(text) ?? []
  if (digits !== undefined) return Number(digits)
  throw badConfig(
    `node.ordinal: '${text}' is neither a number nor the name of a StatefulSet's pod, such as kafka-0`,
  )
}

function expandTemplate(context: string, rule: string, ordinal: number): string {
  if (/^(?:\+\d+)?$/.test(rule)) return String(ordinal + Number(rule))
  if (!rule.startsWith(':'))
    throw badConfig(
      `${context} is not one of {ordinal}, {ordinal+NUMBER} and {ordinal:FIRST|SECOND|…}`,
    )
  const item = rule.slice(1).split('|')[ordinal]?.trim() ?? ''
  if (item !== '') return item
  throw badConfig(
    `${context} has no item for ordinal ${ordinal}; list one for each pod, starting at 0`,
  )
}
