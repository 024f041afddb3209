/** Something that the import cannot carry over. An error prevents the import. */
export interface ImportIssue {
  readonly level: 'error' | 'warning'
  readonly message: string
}

export const importError = (message: string): ImportIssue => ({ level: 'error', message })
export const importWarning = (message: string): ImportIssue => ({ level: 'warning', message })
