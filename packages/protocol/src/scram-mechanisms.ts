/** The codes of the SCRAM mechanisms, as they are in requests and in the metadata. */
export const scramMechanisms = { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 } as const

export type ScramMechanism = keyof typeof scramMechanisms

export const scramMechanismOf = (code: number): ScramMechanism | undefined =>
  code === 1 ? 'SCRAM-SHA-256' : code === 2 ? 'SCRAM-SHA-512' : undefined
