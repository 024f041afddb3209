/** What the previews of topics and settings share. */
import { requireSuccess, type ItemStatus } from '@trimaran/admin/client'
import { isDenial } from '@trimaran/client/outcome'
import { printableWord } from '@trimaran/common/printable'
import type { Need } from '../rights.ts'
import type { Visit } from '../route.ts'

/** Returns `trimaran VERB OPERANDS… OPTIONS… -b ADDRESS`. A topic's name may begin with a dash. */
export function commandFor(
  { settings }: Visit,
  verb: string,
  operands: readonly string[],
  options: readonly (string | number)[] = [],
): string {
  const flags = [...options.map(String), '-b', settings.bootstrapServers]
  const words = operands.some(each => each.startsWith('-'))
    ? [...flags, '--', ...operands]
    : [...operands, ...flags]
  return ['trimaran', verb, ...words.map(printableWord)].join(' ')
}

/**
 * Throws what the cluster has found wrong in a request with `validateOnly`. A denial that the preview's own `refusal`
 * explains is let pass, so that the user still gets the command.
 */
export async function requireValid(
  visit: Visit,
  needs: readonly Need[],
  statuses: readonly ItemStatus[],
): Promise<void> {
  const isExplained =
    statuses.some(each => isDenial(each.errorCode)) && (await visit.whyNot(needs)) !== null
  for (const status of statuses)
    if (!isExplained || !isDenial(status.errorCode)) requireSuccess(status)
}
