/** Converts Java and librdkafka client properties to SASL/OAUTHBEARER settings. */
import { fileURLToPath } from 'node:url'
import { nonBlank, createSettingsLookup, type Settings } from '@trimaran/security/settings'
import type { BearerLogin, ClientTls, TokenEndpoint, UnsecuredToken } from '../security/security.ts'
import {
  firstSetting,
  parseBooleanSetting,
  readPem,
  loadClientTls,
  invalidProperty,
  type PropertyReader,
} from '../security/tls-properties.ts'

type Options = ReadonlyMap<string, string>

const prefix = 'sasl.oauthbearer.'
const urlKey = `${prefix}token.endpoint.url`
const unsecuredLifetimeSeconds = 3600

/** Reads the OAUTHBEARER properties. `jaas` holds the options of the JAAS login module. */
export async function parseBearerCredentials(
  reader: PropertyReader,
  jaas: Options,
): Promise<BearerLogin> {
  const { settings } = reader
  rejectJwtAssertionSettings(settings)
  const config = parsePairs(settings(`${prefix}config`)?.value, /\s+/)
  const extensions = new Map([
    ...parsePairs(settings(`${prefix}extensions`)?.value, /,/),
    ...withPrefix(config, 'extension_'),
    ...withPrefix(jaas, 'extension_'),
    ...withPrefix(jaas, 'unsecuredLoginExtension_'),
  ])
  for (const [name, value] of extensions) {
    if (/^[A-Za-z]+$/.test(name) && name !== 'auth' && /^[\x21-\x7e \t\r\n]+$/.test(value)) continue
    throw invalidProperty(
      `The SASL extension "${name}"`,
      'the name must contain only letters and must not be "auth", and the value must be printable ASCII.',
    )
  }
  const url = nonBlank(settings(urlKey))?.value.trim()
  const login = { mechanism: 'OAUTHBEARER', extensions: Object.fromEntries(extensions) } as const
  if (reader.supplyToken !== undefined) {
    if (url !== undefined) throw invalidProperty(urlKey, 'remove it to use a token command.')
    // The public type omits suppliers, because it promises plain data.
    return { ...login, token: reader.supplyToken as never }
  }
  const token =
    url === undefined
      ? buildUnsecuredToken(jaas, config)
      : url.startsWith('file:')
        ? { file: fileURLToPath(url) }
        : await parseTokenEndpoint(url, reader, jaas)
  return { ...login, token }
}

function rejectJwtAssertionSettings(settings: Settings): void {
  const retriever = nonBlank(settings(`${prefix}jwt.retriever.class`))
  const builtInRetriever = /^org\.apache\.kafka\..*\.(Default|ClientCredentials|File)JwtRetriever$/
  const unsupportedSetting =
    firstSetting(settings, `${prefix}assertion.file`, `${prefix}assertion.private.key.file`) ??
    (retriever === undefined || builtInRetriever.test(retriever.value.trim())
      ? undefined
      : retriever)
  if (unsupportedSetting === undefined) return
  throw invalidProperty(
    unsupportedSetting.key,
    `this is not supported. Use a client id and secret, or a file: URL in ${urlKey}.`,
  )
}

const parsePairs = (text: string | undefined, separator: RegExp): Options =>
  new Map(
    (text?.split(separator) ?? [])
      .map(pair => pair.trim().split(/=(.*)/s))
      .filter(([name]) => name !== '')
      .map(([name = '', value = '']) => [name, value]),
  )

const withPrefix = (options: Options, start: string): (readonly [string, string])[] =>
  [...options]
    .filter(([key]) => key.startsWith(start))
    .map(([key, value]) => [key.slice(start.length), value])

async function parseTokenEndpoint(
  url: string,
  reader: PropertyReader,
  jaas: Options,
): Promise<TokenEndpoint> {
  const { settings } = reader
  const protocol = URL.parse(url)?.protocol
  if (protocol !== 'http:' && protocol !== 'https:')
    throw invalidProperty(urlKey, 'it must be a URL that begins with https:, http: or file:.')
  const credential = (name: string, option: string): string => {
    const key = `${prefix}client.credentials.client.${name}`
    const value =
      firstSetting(settings, key, `${prefix}client.${name}`)?.value.trim() ?? jaas.get(option)
    if (value === undefined || value === '')
      throw invalidProperty(
        key,
        `it is required by ${urlKey}. Set it, or set ${option} in sasl.jaas.config.`,
      )
    return parseBooleanSetting(nonBlank(settings(`${prefix}header.urlencode`)))
      ? new URLSearchParams({ v: value }).toString().slice(2)
      : value
  }
  const scope = nonBlank(settings(`${prefix}scope`))?.value.trim() ?? jaas.get('scope')
  const timeout = firstSetting(
    settings,
    'sasl.login.read.timeout.ms',
    'sasl.login.connect.timeout.ms',
  )
  return {
    url,
    clientId: credential('id', 'clientId'),
    clientSecret: credential('secret', 'clientSecret'),
    ...(scope !== undefined && { scope }),
    ...(timeout !== undefined && { timeoutMs: parsePositiveInteger(timeout.key, timeout.value) }),
    ...(protocol === 'https:' && { tls: await loadProviderTls(reader, jaas) }),
  }
}

/**
 * The identity provider has its own truststore: Java reads `ssl.*` from the JAAS options, and
 * librdkafka uses `https.ca.*`.
 */
async function loadProviderTls(reader: PropertyReader, jaas: Options): Promise<ClientTls> {
  const { settings } = reader
  const ca = nonBlank(settings('https.ca.pem')) ?? (await readPem(settings('https.ca.location')))
  const moduleSettings = createSettingsLookup(jaas)
  return loadClientTls({
    ...reader,
    settings: key =>
      moduleSettings(key) ?? (key === 'ssl.truststore.certificates' ? ca : undefined),
  })
}

function parsePositiveInteger(key: string, text: string): number {
  if (/^\s*[1-9]\d{0,8}\s*$/.test(text)) return Number(text)
  throw invalidProperty(key, `it must be a positive integer, not "${text}".`)
}

/** `config` has the pairs of librdkafka's `sasl.oauthbearer.config`. */
function buildUnsecuredToken(jaas: Options, config: Options): UnsecuredToken {
  const principalClaim =
    jaas.get('unsecuredLoginPrincipalClaimName') ?? config.get('principalClaimName') ?? 'sub'
  const claims: Record<string, unknown> = Object.fromEntries([
    [principalClaim, config.get('principal')],
    [config.get('scopeClaimName') ?? 'scope', config.get('scope')?.split(',')],
    ...withPrefix(jaas, 'unsecuredLoginStringClaim_'),
    ...withPrefix(jaas, 'unsecuredLoginNumberClaim_').map(([name, text]) => [name, Number(text)]),
    // The first character of a list is its separator.
    ...withPrefix(jaas, 'unsecuredLoginListClaim_').map(([name, text]) => [
      name,
      text.split(text.charAt(0)).slice(1),
    ]),
  ])
  if (claims[principalClaim] === undefined) {
    throw invalidProperty(
      urlKey,
      `it is required for OAUTHBEARER. To use an unsigned token in tests, set unsecuredLoginStringClaim_${principalClaim}="NAME" in sasl.jaas.config.`,
    )
  }
  const lifetime = jaas.get('unsecuredLoginLifetimeSeconds') ?? config.get('lifeSeconds')
  const key = config.has('lifeSeconds') ? 'lifeSeconds' : 'unsecuredLoginLifetimeSeconds'
  return {
    claims,
    lifetimeSeconds:
      lifetime === undefined ? unsecuredLifetimeSeconds : parsePositiveInteger(key, lifetime),
  }
}
