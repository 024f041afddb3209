import { ClusterError } from '@trimaran/common'

/** A log message about a configuration problem that does not prevent startup. */
export interface ConfigNotice {
  readonly level: 'info' | 'warn'
  readonly message: string
  readonly fields: Readonly<Record<string, unknown>>
}

export const badConfig = (text: string): ClusterError => new ClusterError('BAD_CONFIG', text)
