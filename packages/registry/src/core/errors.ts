/** Confluent's error codes. */
const codes = {
  badRequest: 400,
  routeNotFound: 404,
  methodNotAllowed: 405,
  unsupportedSetting: 422,
  subjectNotFound: 40401,
  versionNotFound: 40402,
  schemaNotFound: 40403,
  subjectSoftDeleted: 40404,
  subjectNotSoftDeleted: 40405,
  versionSoftDeleted: 40406,
  versionNotSoftDeleted: 40407,
  configNotFound: 40408,
  modeNotFound: 40409,
  incompatible: 40901,
  invalidSchema: 42201,
  invalidVersion: 42202,
  invalidLevel: 42203,
  invalidMode: 42204,
  notPermitted: 42205,
  referenced: 42206,
  invalidSubject: 42208,
  tooLarge: 42209,
  storeFailed: 50001,
  timedOut: 50002,
} as const

export type RegistryErrorKind = keyof typeof codes

/** A failed request. Some clients match the first words of a message, so keep those stable. */
export class RegistryError extends Error {
  override readonly name = 'RegistryError'
  readonly code: number

  constructor(kind: RegistryErrorKind, message: string) {
    super(message)
    this.code = codes[kind]
  }
}

export const subjectNotFound = (subject: string): RegistryError =>
  new RegistryError('subjectNotFound', `Subject '${subject}' not found.`)

export const invalidSchema = ({ message }: Error): RegistryError =>
  new RegistryError('invalidSchema', `Invalid schema: ${message}.`)

export const usedId = (id: number, history: string): RegistryError =>
  new RegistryError(
    'notPermitted',
    `ID ${id} ${history}, so existing records could be decoded with the wrong schema. If this is its original schema, or no record has that ID, add ?force=true to this request.`,
  )
