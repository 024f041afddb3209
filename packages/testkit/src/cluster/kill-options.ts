import type { NodeId } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import { checkIsOptionsObject, checkOptions, mustBe, optional } from '../support/arguments.ts'
import type { NodeHandles } from './node-handles.ts'
import type { KillOptions } from './fault-api.ts'

/** Validates the options of `kill`. Earlier releases ignored a second argument. */
export function parseDetectionDelay(
  nodes: NodeHandles,
  nodeId: NodeId,
  options: KillOptions,
): number | undefined {
  if (!checkIsOptionsObject('kill', 'detectAfterMs', options)) return undefined
  const sessionMs = new Settings(nodes.get(nodeId).properties).number('broker.session.timeout.ms')
  const rule = mustBe(
    `from 0 to broker.session.timeout.ms (${sessionMs})`,
    value => typeof value === 'number' && value >= 0 && value <= sessionMs,
  )
  checkOptions<KillOptions>('kill', { detectAfterMs: optional(rule) }, options)
  return options.detectAfterMs
}
