export const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const
export type SecurityProtocol = (typeof securityProtocols)[number]

export const usesTls = (protocol: SecurityProtocol): boolean => protocol.endsWith('SSL')
export const usesSasl = (protocol: SecurityProtocol): boolean => protocol.startsWith('SASL')

/** A type and a name, as in `User:alice`. */
export type Principal = string

export const userPrincipal = (name: string): Principal => `User:${name}`

/** The principal of a client that has not authenticated with SASL or a certificate. */
export const anonymousPrincipal: Principal = userPrincipal('ANONYMOUS')
