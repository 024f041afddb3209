import type { InitialSecurity } from '@trimaran/metadata'
import { parseInitialAcls } from '../initial-acls.lazy.ts'
import {
  extractAddScramValues,
  savedCredentials,
  parseCredential,
  parseCredentials,
} from './initial-users.ts'
import { badConfig } from '../notices.ts'

/**
 * Initial users and ACLs are written as one metadata log entry, which holds at most 10,000 records.
 */
const initialItemsMax = 5000

/**
 * Returns the users and ACLs that are created at bootstrap. `addScram` has the values of
 * `start --add-scram`.
 */
export function parseInitialSecurity(
  properties: ReadonlyMap<string, string>,
  formatArguments: string,
  addScram: readonly string[] = [],
): InitialSecurity {
  const key = 'initial.scram.credentials'
  const rules = properties.get('initial.acls')
  const acls = rules ? parseInitialAcls(rules) : []
  if (
    acls.length > 0 &&
    (properties.get('authorizer.class.name') ?? '') === '' &&
    isBroker(properties)
  ) {
    throw badConfig(
      'initial.acls would not be enforced; set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    )
  }
  const credentials = [
    ...parseCredentials(key, properties.get(key) ?? ''),
    ...extractAddScramValues(formatArguments).map(text =>
      parseCredential('--add-scram in STORAGE_FORMAT_ARGS', text),
    ),
    ...addScram.map(text => parseCredential('--add-scram', text)),
  ]
  if (credentials.length + acls.length > initialItemsMax) {
    throw badConfig(
      `initial.acls and ${key} have more than ${initialItemsMax} items; add the rest with kafka-acls and kafka-configs`,
    )
  }
  return { credentials, acls }
}

/** Adds the users that `kafka-storage format` stored in the data directory. */
export function withSavedCredentials<
  C extends { readonly dataDirectory: string; readonly initialSecurity: InitialSecurity },
>(config: C): C {
  const { credentials, acls } = config.initialSecurity
  const saved = savedCredentials(config.dataDirectory)
  return { ...config, initialSecurity: { credentials: [...saved, ...credentials], acls } }
}

const isBroker = (properties: ReadonlyMap<string, string>): boolean =>
  properties.get('process.roles')?.trim() !== 'controller'
