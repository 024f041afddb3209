/**
 * The health warning for a static config whose value is overridden, for example by a dynamic
 * config. Nodes report warnings as plain strings, so the redaction for users who may not describe
 * configs has to match the text.
 */
import type { LocalFacts, NodeId } from '@trimaran/common'

export const overrideWarning = (
  nodeId: NodeId,
  { key, configured, effective, source, remedy }: LocalFacts['config.overridden'],
): string =>
  `Node ${nodeId} is configured with ${key}=${configured}, but the effective value is ` +
  `${effective}, from ${source}. Change the node's configuration, or apply it: ${remedy}`

const overridePattern = /^(Node \d+) is configured with \S+, but the effective value is .*/s
const redacted =
  '$1 has an overridden setting. The details require DESCRIBE_CONFIGS on the cluster.'

/**
 * Removes the key and values from each override warning. The warning itself is kept, so that the
 * health status is the same for every user.
 */
export const redactOverrideWarnings = (warnings: readonly string[]): string[] => [
  ...new Set(warnings.map(text => text.replace(overridePattern, redacted))),
]
