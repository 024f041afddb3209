/** Resolves `${provider:[path:]key}` in broker and client properties (KIP-297, KIP-421). */
import {
  type Environment,
  kafkaProviderPackage,
  providerClasses,
} from './config-provider-classes.ts'
import { configError } from './settings.ts'

const providersKey = 'config.providers'
const referencePattern = /\$\{([^{}:]*):(?:([^}:]*):)?([^}]*)\}/g
/**
 * Keys of credentials that must not resolve to an empty value, which would disable them. Key store
 * passwords are not included, because an empty one is valid.
 */
const credentialKey =
  /(?:jaas\.config|(?:sasl|console)\.password|secret(?:\.key)?|token|credentials)$/

export const isProviderKey = (key: string): boolean => `${key}.`.startsWith(`${providersKey}.`)

/**
 * Matches `${provider:…}` only with a plausible provider name, so that random passwords rarely
 * match.
 */
const plausibleReference = /\$\{\s*[\w.-]+\s*:[^}]*\}/g
export const hasReference = (text: string): boolean => text.search(plausibleReference) !== -1

/**
 * Text that is typical of a real reference: a common provider name, a word such as `secret`, a path
 * or an environment variable.
 */
const typicalReference = [/env|file|dir|vault|secret|pass|token|:\//i, /[A-Z]+_[A-Z]+/]

/**
 * Distinguishes a forgotten provider from a generated password such as `x9${a:b}Q`. Returns true if
 * a reference has a typical form, or if a credential in the text consists only of references.
 */
export function hasPlaceholder(text: string): boolean {
  const references = text.match(plausibleReference) ?? []
  if (references.some(each => typicalReference.some(pattern => pattern.test(each)))) return true
  return text
    .replaceAll(plausibleReference, '\0')
    .split(/[\s"'=,;:@]/)
    .some(word => word.includes('\0') && !/[a-z\d]/i.test(word))
}

export interface ResolveOptions {
  /**
   * If true, a reference to an undeclared provider is an error. Otherwise it is left unresolved, as
   * in Kafka.
   */
  readonly isStrict: boolean
  /** The value names principals or resources, so it cannot be a generated password. */
  readonly hasNames?: boolean
  /** The value comes from a client, so only providers with an allowlist may resolve it. */
  readonly isRemote?: boolean
}

export class ConfigProviders {
  readonly #properties: ReadonlyMap<string, string>
  readonly #environment: Environment
  readonly #names: readonly string[]
  readonly #isConfigured: boolean

  constructor(properties: ReadonlyMap<string, string>, environment: Environment) {
    this.#properties = properties
    this.#environment = environment
    this.#names = (properties.get(providersKey) ?? '').split(/[\s,]+/).filter(name => name !== '')
    this.#isConfigured = [...properties].some(([key, value]) => isProviderKey(key) && value !== '')
  }

  /** Returns the keys of undeclared providers, unsupported classes and unknown parameters. */
  ignoredKeys(): string[] {
    const used = this.#names.flatMap(name => {
      const { classKey, allowlistKey, provider } = this.#definitionOf(name)
      return provider === undefined ? [] : [classKey, allowlistKey]
    })
    return [...this.#properties.keys()].filter(
      key => isProviderKey(key) && key !== providersKey && !used.includes(key),
    )
  }

  /** Resolves one reference in a JAAS file. Throws BAD_CONFIG if that fails or yields no text. */
  resolveJaasReference(path: string, reference: string): string {
    const value = this.resolve(path, reference, { isStrict: true, hasNames: true })
    if (value !== '') return value
    throw configError({ key: path }, `the config provider resolves ${reference} to an empty value`)
  }

  /**
   * Returns `text` with its references resolved. Throws BAD_CONFIG if a declared provider cannot
   * resolve one, whereas Kafka would use the literal text of the reference as the value.
   */
  resolve(key: string, text: string, options: ResolveOptions): string {
    const { isStrict, hasNames = false, isRemote = false } = options
    const isMeantAsReference = hasNames || this.#isConfigured || hasPlaceholder(text)
    const resolved = text.replaceAll(
      referencePattern,
      (reference, ...groups: (string | undefined)[]) => {
        const [name = '', path = '', entry = ''] = groups
        if (!this.#names.includes(name)) {
          if (isStrict && isMeantAsReference && hasReference(reference))
            throw undeclaredProvider(key)
          return reference
        }
        try {
          const value = this.#read(name, { path, key: entry }, isRemote)
          if (value.trim() === '' && credentialKey.test(key)) throw new Error('the value is empty')
          return value
        } catch (error) {
          const { message } = error as Error
          throw configError({ key }, `the config provider cannot resolve ${reference}: ${message}`)
        }
      },
    )
    if (this.#names.some(name => resolved.includes(`\${${name}:`)))
      throw configError({ key }, 'a config provider reference is nested or lacks its closing brace')
    return resolved === text ? text : resolved.trim()
  }

  #definitionOf(name: string) {
    const classKey = `${providersKey}.${name}.class`
    const provider = providerClasses.get(this.#properties.get(classKey)?.trim() ?? '')
    return {
      classKey,
      provider,
      allowlistKey: `${providersKey}.${name}.param.${provider?.allowlistParam}`,
    }
  }

  #read(name: string, target: { path: string; key: string }, isRemote: boolean): string {
    const { classKey, allowlistKey, provider } = this.#definitionOf(name)
    if (provider === undefined)
      throw new Error(`${classKey} must be one of ${[...providerClasses.keys()].join(', ')}`)
    const allowlist = this.#properties.get(allowlistKey)?.trim()
    if (isRemote && !allowlist)
      throw new Error(`a dynamic config requires ${allowlistKey} in the node's configuration`)
    return provider.read({ ...target, allowlist, environment: this.#environment })
  }
}

/** The message omits the reference, which may be part of a literal password. */
const undeclaredProvider = (key: string): Error =>
  configError(
    { key },
    `the value contains a \${provider:key} reference, but ${providersKey} does not list its provider; ` +
      `declare it, for example with ${providersKey}=env and ` +
      `${providersKey}.env.class=${kafkaProviderPackage}.EnvVarConfigProvider`,
  )

/**
 * Replaces resolved values in a validation error with their references, because a mistaken
 * reference can put a secret into a key whose errors quote the value.
 */
export function redactResolved(
  message: string,
  original: ReadonlyMap<string, string>,
  resolved: ReadonlyMap<string, string>,
): string {
  let redacted = message
  for (const [key, reference] of original) {
    const value = resolved.get(key) ?? ''
    if (value === '' || !hasReference(reference) || !message.includes(key)) continue
    // Errors about credentials never quote the value, so there is nothing to redact. If a weak
    // password matched an ordinary word of the message, replacing that word would reveal it.
    if (credentialKey.test(key) || key.endsWith('password')) continue
    const escaped = value.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
    redacted = redacted.replaceAll(
      new RegExp(`(?<![\\w.])${escaped}(?!\\w)`, 'gi'),
      () => reference,
    )
  }
  return redacted
}
