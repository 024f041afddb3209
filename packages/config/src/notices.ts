import { ClusterError } from '@trimaran/common'

/** A line for the log about a configuration with which the node starts all the same. */
export interface ConfigNotice {
  readonly level: 'info' | 'warn'
  readonly phrase: string
  readonly fields: Readonly<Record<string, unknown>>
}

export const badConfig = (text: string): ClusterError => new ClusterError('BAD_CONFIG', text)
