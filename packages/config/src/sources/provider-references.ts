/** Applies config providers to a node's static and dynamic configuration. */
import { existsSync } from 'node:fs'
import { isDynamicTlsKey, settingDef } from '@trimaran/metadata'
import { ConfigProviders, hasReference, isProviderKey } from '@trimaran/security/config-providers'
import type { Environment } from './environment.ts'
import { kindOfKey } from '../keys/known-keys.ts'
import { badConfig, type ConfigNotice } from '../notices.ts'

type Properties = ReadonlyMap<string, string>

const isSecret = (key: string): boolean => settingDef(key)?.sensitive === true

/**
 * Keys that control access. An unresolved reference in them is an error, because its literal text
 * would be used as a principal, a token audience or an ACL rule.
 */
const accessKey = /^(?:initial\.acls|super\.users|node\.link\.principals)$|oauthbearer\.expected\./
/** An empty value in these keys turns off a protection. */
const protectionKeys = [
  /^(?:authorizer\.class\.name|http\.token\.file|initial\.acls)$/,
  /^node\.link\.(?:principals|secret\.file|security)$/,
  /(?:^|\.)(?:ssl\.client\.auth|sasl\.oauthbearer\.(?:expected\.\w+|jwks\.endpoint\.url))$/,
]
const directoryKeys = ['log.dirs', 'log.dir', 'metadata.log.dir']
/** These variables hold credentials but do not map to a key. */
const credentialVariable = /^KAFKA_(?:CLIENT|INTER_BROKER|CONTROLLER)_(?:USER|PASSWORD)S?$/

/**
 * Resolves config provider references in the static configuration. Its methods throw BAD_CONFIG.
 */
export class StaticConfigResolver {
  readonly #unresolved: Properties
  readonly #providers: ConfigProviders
  readonly #literalCredentials = new Set<string>()

  constructor(properties: Properties, environment: Environment = process.env) {
    this.#unresolved = properties
    this.#providers = new ConfigProviders(properties, environment)
  }

  /**
   * Returns the resolved properties. Keys that the node ignores stay unresolved, since a plugin's
   * provider may be unsupported.
   */
  properties(isSelected: (key: string) => boolean = () => true): Map<string, string> {
    const resolved = new Map(this.#unresolved)
    for (const [key, text] of this.#unresolved) {
      const isRead =
        kindOfKey(key) === 'known' || key === 'cluster.id' || key === 'zookeeper.connect'
      if (!isRead || !isSelected(key) || isProviderKey(key)) continue
      const value = this.value(key, text)
      if (value === '' && value !== text && protectionKeys.some(pattern => pattern.test(key)))
        throw badConfig(
          `${key}: the value is empty after resolving ${text}; give the provider a value for it`,
        )
      // Releases without providers used the reference itself as the directory name.
      if (value !== text && directoryKeys.includes(key) && existsSync(text))
        throw badConfig(`${key}: a directory named ${text} exists; move it to the resolved path`)
      resolved.set(key, value)
    }
    return resolved
  }

  value(key: string, text: string): string {
    if (isSecret(key)) return this.credential(key, text)
    return this.#providers.resolve(key, text, { isStrict: accessKey.test(key), hasNames: true })
  }

  /** `source` is a key, a command-line option or an environment variable. */
  credential(source: string, text: string): string {
    const value = this.#providers.resolve(source, text, { isStrict: true })
    if (value === text && hasReference(text)) this.#literalCredentials.add(source)
    return value
  }

  variables(environment: Environment): Environment {
    return Object.fromEntries(
      Object.entries(environment).map(([name, text = '']) => [
        name,
        credentialVariable.test(name) ? this.credential(name, text) : text,
      ]),
    )
  }

  /**
   * Returns warnings about unresolved placeholders and ignored provider keys. Call this after
   * resolving all credentials.
   */
  notices(resolved: Properties): ConfigNotice[] {
    const isLiteral = ([key, text]: readonly [string, string]): boolean =>
      isSecret(key)
        ? /\$\{\w+\}/.test(text)
        : // `dropPlaceholders` reports the advertised addresses.
          kindOfKey(key) === 'known' && !key.startsWith('advertised.') && hasReference(text)
    const literal = [...resolved].filter(isLiteral).map(([key]) => key)
    return [
      ...warnAboutKeys('unresolved placeholders are used as literal text', [
        ...new Set([...literal, ...this.#literalCredentials]),
      ]),
      ...warnAboutKeys(
        'config provider keys ignored: unlisted provider, unsupported class or unknown parameter',
        this.#providers.ignoredKeys(),
      ),
    ]
  }
}

const warnAboutKeys = (message: string, keys: readonly string[]): ConfigNotice[] =>
  keys.length === 0 ? [] : [{ level: 'warn', message, fields: { keys } }]

/**
 * Resolves the secrets of dynamically configured TLS stores. Only the static configuration defines
 * providers. Other keys are not resolved, because their errors would return the value to the
 * client. Throws BAD_CONFIG.
 */
export function resolveDynamicTlsSecrets(
  staticConfig: Properties,
  dynamic: Properties,
): Properties {
  const references = [...dynamic].filter(
    ([key, text]) => isDynamicTlsKey(key) && hasReference(text),
  )
  if (references.length === 0) return dynamic
  const providers = new ConfigProviders(staticConfig, process.env)
  const resolved = new Map(dynamic)
  for (const [key, text] of references) {
    if (!isSecret(key))
      throw badConfig(
        `${key}: a dynamic config can use a config provider only for a password or PEM text`,
      )
    resolved.set(key, providers.resolve(key, text, { isStrict: true, isRemote: true }))
  }
  return resolved
}
