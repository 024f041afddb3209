/** Something that the import cannot carry over. An error prevents the import. */
export interface Finding {
  readonly level: 'error' | 'warning'
  readonly message: string
}

export const rejection = (message: string): Finding => ({ level: 'error', message })
export const warning = (message: string): Finding => ({ level: 'warning', message })
