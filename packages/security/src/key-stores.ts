/**
 * Loads the key store and trust store that Kafka's `ssl.*` configs name, from files or inline PEM.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { openJavaStore } from './java-key-stores.ts'
import { parsePemBlocks } from './pem.ts'
import { configError, nonBlank, type Setting, type Settings } from './settings.ts'
import { decodePemFile } from './store-files.ts'

export interface KeyStore {
  /** The setting that contains the file path or the inline PEM text. */
  readonly source: Setting
  /** For messages: the file path, or a description of the inline value. */
  readonly name: string
  readonly keys: readonly KeyObject[]
  readonly certificates: readonly X509Certificate[]
}

export interface StorePasswords {
  /**
   * The config key of the store password, such as `ssl.keystore.password`, whether or not it is
   * set.
   */
  readonly storeKey: string
  readonly store: Setting | undefined
  /** Null for a trust store, whose private keys are not decrypted. */
  readonly key: Setting | undefined | null
}

export interface StoreReader {
  readonly settings: Settings
  read(location: Setting): Promise<Buffer>
  warn(setting: Setting, text: string): void
}

/** Returns null if no key store is set. Throws BAD_CONFIG. */
export async function loadKeyStore(reader: StoreReader): Promise<KeyStore | null> {
  const { settings } = reader
  checkType(settings('ssl.keystore.type'))
  const passwords = readStorePasswords(
    settings,
    'ssl.keystore.password',
    nonBlank(settings('ssl.key.password')),
  )
  const location = nonBlank(settings('ssl.keystore.location'))
  const key = nonBlank(settings('ssl.keystore.key'))
  const chain = nonBlank(settings('ssl.keystore.certificate.chain'))
  const text = key ?? chain
  if (location !== undefined && isFileChosen(location, text))
    return loadFile(reader, location, passwords)
  if (text === undefined) return null
  if (key === undefined) throw configError(text, 'its private key is missing; set ssl.keystore.key')
  if (chain === undefined) {
    throw configError(key, 'its certificate is missing; set ssl.keystore.certificate.chain')
  }
  const { certificates } = parseInlinePem(chain, { ...passwords, key: null })
  if (certificates.length === 0) throw configError(chain, 'the value contains no PEM certificate')
  return { ...parseInlinePem(key, passwords), certificates }
}

/** Returns null if no trust store is set. Throws BAD_CONFIG. */
export async function loadTrustStore(reader: StoreReader): Promise<KeyStore | null> {
  const { settings } = reader
  checkType(settings('ssl.truststore.type'))
  const passwords = readStorePasswords(settings, 'ssl.truststore.password', null)
  const location = nonBlank(settings('ssl.truststore.location'))
  const text = nonBlank(settings('ssl.truststore.certificates'))
  if (location !== undefined && isFileChosen(location, text))
    return loadFile(reader, location, passwords)
  return text === undefined ? null : parseInlinePem(text, passwords)
}

/** Other types, such as PKCS11, require a Java security provider. */
function checkType(setting: Setting | undefined): void {
  if (setting === undefined || /^(?:|JKS|JCEKS|PKCS12|PEM)$/i.test(setting.value.trim())) return
  throw configError(
    setting,
    `stores of type ${setting.value} cannot be read; use PEM, PKCS12 or JKS`,
  )
}

function readStorePasswords(
  settings: Settings,
  storeKey: string,
  key: StorePasswords['key'],
): StorePasswords {
  return { storeKey, store: nonBlank(settings(storeKey)), key }
}

/**
 * Chooses between the file and the inline PEM text. The setting with a listener prefix takes
 * precedence.
 */
function isFileChosen(location: Setting, text: Setting | undefined): boolean {
  if (text === undefined) return true
  const hasListenerPrefix = ({ key }: Setting): boolean => key.startsWith('listener.name.')
  if (hasListenerPrefix(location) !== hasListenerPrefix(text)) return hasListenerPrefix(location)
  throw configError(location, `${text.key} is set as well; keep one of the two`)
}

const parseInlinePem = (source: Setting, passwords: StorePasswords): KeyStore =>
  parsePem({ source, name: 'the value' }, source.value, passwords)

/**
 * Detects the format from the content, not from `ssl.keystore.type`: keytool has long written
 * PKCS12 to files named .jks.
 */
async function loadFile(
  reader: StoreReader,
  source: Setting,
  passwords: StorePasswords,
): Promise<KeyStore> {
  const bytes = await reader.read(source)
  const origin = { source, name: source.value }
  const text = decodePemFile(bytes, source.value, message => configError(source, message))
  if (text.includes('-----BEGIN ')) {
    const { store, key } = passwords
    const decryptsKey = key === undefined && text.includes('ENCRYPTED')
    if (store !== undefined && !decryptsKey) {
      reader.warn(store, `this password has no effect, since ${origin.name} is a PEM file`)
    }
    return parsePem(origin, text, passwords)
  }
  return openJavaStore(origin, bytes, passwords)
}

function parsePem(
  origin: Pick<KeyStore, 'source' | 'name'>,
  text: string,
  passwords: StorePasswords,
): KeyStore {
  const { source, name } = origin
  const corrupt = (item: string): Error =>
    configError(source, `${name} has ${item} that is truncated or corrupt; copy it again`)
  const blocks = parsePemBlocks(text)
  if (blocks === null) throw corrupt('a PEM block')
  const password = passwords.key ?? passwords.store
  const keys: KeyObject[] = []
  const certificates: X509Certificate[] = []
  for (const block of blocks) {
    const isKey = block.label.endsWith('PRIVATE KEY')
    const isEncrypted = block.label.startsWith('ENCRYPTED') || block.text.includes('DEK-Info:')
    try {
      if (block.label.endsWith('CERTIFICATE')) certificates.push(new X509Certificate(block.text))
      else if (isKey && passwords.key !== null) {
        keys.push(createPrivateKey({ key: block.text, passphrase: password?.value ?? '' }))
      }
    } catch {
      if (!isEncrypted) throw corrupt(isKey ? 'a private key' : 'a certificate')
      if (password === undefined) {
        throw configError(source, `the private key in ${name} is encrypted; set ssl.key.password`)
      }
      const hint =
        "correct it, or, if the key uses a legacy cipher, re-encrypt it with 'openssl pkcs8 -topk8'"
      throw configError(
        password,
        `the password is incorrect for the private key of ${source.key}; ${hint}`,
      )
    }
  }
  return { ...origin, keys, certificates }
}
