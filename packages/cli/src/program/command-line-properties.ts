/** Reads Kafka client properties from `--command-config` and `-X`. */
import {
  isConnectionProperty,
  isRegistryProperty,
  formatPropertyKeys,
  parseClientProperties,
  readClientProperties,
  withAbsolutePaths,
  type ClientProperties,
} from '@trimaran/terminal/client-properties'
import { printWarning } from '@trimaran/terminal/output'

export interface PropertyOptions {
  readonly commandConfig?: string
  readonly commandProperty?: readonly string[]
}

const isSupported = (key: string): boolean => isConnectionProperty(key) || isRegistryProperty(key)

/**
 * Returns the connection properties from `--command-config` and `-X`, and warns about any others.
 */
export function commandLineProperties({
  commandConfig,
  commandProperty = [],
}: PropertyOptions): ClientProperties {
  const all = [
    ...(commandConfig === undefined ? [] : readClientProperties(commandConfig)),
    ...withAbsolutePaths(parseClientProperties(commandProperty), ['.']),
  ]
  const others = all.map(([key]) => key).filter(key => !isSupported(key))
  if (others.length > 0)
    printWarning(
      `Only connection properties are supported here. Ignoring ${formatPropertyKeys(others)}.`,
    )
  return new Map(all.filter(([key]) => isSupported(key)))
}
