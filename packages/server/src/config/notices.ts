import { ClusterError } from '@trimaran/common'

/** A line for the log about a configuration with which the node starts all the same. */
export interface ConfigNotice {
  readonly level: 'info' | 'warn'
  readonly phrase: string
  readonly fields: Readonly<Record<string, unknown>>
}

/** The error for a configuration with which the node does not start. */
export const badConfig = (text: string): ClusterError => new ClusterError('BAD_CONFIG', text)
