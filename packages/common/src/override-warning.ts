/**
 * The health warning for an overridden setting. Warnings travel as text, so they are redacted as
 * text.
 */
import type { NodeId } from './ids.ts'
import type { LocalFacts } from './local-events.ts'

export const overrideWarning = (
  nodeId: NodeId,
  { key, configured, effective, source, remedy }: LocalFacts['config.overridden'],
): string =>
  `Node ${nodeId} is configured with ${key}=${configured}, but the effective value is ` +
  `${effective}, from ${source}. Change the node's configuration, or apply it: ${remedy}`

const overridePattern = /^(Node \d+) is configured with \S+, but the effective value is .*/s
const redacted =
  '$1 has an overridden setting. The details require DESCRIBE_CONFIGS on the cluster.'

/** Keeps a warning without key or values, so that the health verdict is the same for every user. */
export const redactOverrideWarnings = (warnings: readonly string[]): string[] => [
  ...new Set(warnings.map(text => text.replace(overridePattern, redacted))),
]
