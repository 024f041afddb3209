/** Translates the options of Strimzi's OAuth plugin, with the defaults of its release 0.18.1. */
import type { Setting } from '@trimaran/security/settings'
import type { ExpectedClaims, JwksConfig, UserClaim } from './sasl-oauth.ts'
import { UnusableMechanism } from '../security/sasl-unusable.ts'
import { findUnsupportedOption, type StrimziOptions, strimziUrlOption } from './strimzi-options.ts'

const defaultRefreshSeconds = 300

const unusable = ({ key }: Setting, text: string): UnusableMechanism =>
  new UnusableMechanism(`${key}: ${text}`)

function readBoolean(options: StrimziOptions, name: string): boolean | undefined {
  const option = options.get(name)
  if (option === undefined) return undefined
  if (/^(?:true|yes|y|1)$/i.test(option.value)) return true
  if (/^(?:false|no|n|0)$/i.test(option.value)) return false
  throw unusable(option, 'the value must be true or false')
}

function readSecondsAsMs(options: StrimziOptions, name: string): number | undefined {
  const option = options.get(name)
  if (option === undefined) return undefined
  if (/^[1-9]\d{0,9}$/.test(option.value)) return Number(option.value) * 1000
  throw unusable(option, 'the value must be a positive number of seconds')
}

/** Throws UnusableMechanism if an option restricts access in a way that is not supported. */
export function requireSupportedOptions(options: StrimziOptions): void {
  const option = findUnsupportedOption(options)
  if (option === undefined) return
  throw unusable(
    option,
    'this option is not supported, and ignoring it could grant access; check its spelling, or move the clients to another SASL mechanism',
  )
}

/** Throws UnusableMechanism if `oauth.check.issuer` is true and no issuer is expected. */
export function requireIssuer(
  options: StrimziOptions,
  { issuer }: ExpectedClaims,
  { checksByDefault }: { readonly checksByDefault: boolean },
): void {
  if (issuer === null && (readBoolean(options, 'oauth.check.issuer') ?? checksByDefault))
    throw new UnusableMechanism(
      "oauth.valid.issuer.uri is not set, so OAUTHBEARER cannot verify the issuer; set this JAAS option to the iss claim of the provider's tokens",
    )
}

/** Returns the claims that the options require. Throws UnusableMechanism. */
export function readExpectedClaims(
  options: StrimziOptions,
  { checksTypeByDefault }: { readonly checksTypeByDefault: boolean },
): ExpectedClaims {
  const checksAudience = readBoolean(options, 'oauth.check.audience')
  const clientId = options.get('oauth.client.id')?.value
  if (checksAudience === true && clientId === undefined)
    throw new UnusableMechanism(
      'oauth.check.audience is true, so oauth.client.id must be set to the expected audience',
    )
  const skipsType = readBoolean(options, 'oauth.validation.skip.type.check') ?? !checksTypeByDefault
  return {
    issuer: options.get('oauth.valid.issuer.uri')?.value ?? null,
    audiences: checksAudience === true && clientId !== undefined ? [clientId] : [],
    allowsUnverifiedIssuer: readBoolean(options, 'oauth.check.issuer') === false,
    allowsUnverifiedAudience: checksAudience === false,
    requiresBearerType: readBoolean(options, 'oauth.check.access.token.type') ?? !skipsType,
  }
}

/** Throws UnusableMechanism. */
export function readKeySource(
  options: StrimziOptions,
): Pick<JwksConfig, 'key' | 'url' | 'refreshMs' | 'expiryMs' | 'tls' | 'tlsPrefix' | 'selection'> {
  const url = options.get(strimziUrlOption)
  if (url === undefined)
    throw new UnusableMechanism(
      `${strimziUrlOption} is not set, so OAUTHBEARER cannot verify tokens; set this JAAS option to the provider's JWKS URL`,
    )
  if (!['https:', 'http:', 'file:'].includes(URL.parse(url.value)?.protocol ?? ''))
    throw unusable(url, 'the URL must start with https:// or file:/')
  if (
    readBoolean(options, 'oauth.access.token.is.jwt') === false ||
    readBoolean(options, 'oauth.tokens.not.jwt') === true
  )
    throw unusable(url, 'only JWTs can be verified, but the options declare opaque tokens')
  const refreshMs =
    readSecondsAsMs(options, 'oauth.jwks.refresh.seconds') ?? defaultRefreshSeconds * 1000
  const expiryMs = readSecondsAsMs(options, 'oauth.jwks.expiry.seconds')
  if (expiryMs !== undefined && expiryMs <= refreshMs)
    throw unusable(url, 'oauth.jwks.refresh.seconds must be less than oauth.jwks.expiry.seconds')
  const tls = [...options].flatMap(([name, { value }]) => {
    const key = /^oauth\.(ssl\.(?:truststore|endpoint)\..*)/.exec(name)?.[1]
    return key === undefined ? [] : [[key, value] as const]
  })
  return {
    key: url.key,
    url: url.value,
    refreshMs,
    expiryMs,
    tls: new Map(tls),
    tlsPrefix: 'oauth.',
    selection: { ignoresUse: readBoolean(options, 'oauth.jwks.ignore.key.use') ?? false },
  }
}

/** Throws UnusableMechanism. */
export function readUserClaims(options: StrimziOptions): UserClaim[] {
  const isJsonPath = readBoolean(options, 'oauth.force.jsonpath.username.extraction') ?? false
  const [primary, fallback] = ['oauth.username', 'oauth.fallback.username'].map(name => {
    const [claim, prefix] = [options.get(`${name}.claim`), options.get(`${name}.prefix`)]
    if (claim !== undefined)
      return { ...parseClaim(claim, isJsonPath), prefix: prefix?.value ?? '' }
    if (prefix !== undefined) throw unusable(prefix, `${name}.claim must also be set`)
    return undefined
  })
  if (primary === undefined && fallback !== undefined)
    throw new UnusableMechanism('oauth.fallback.username.claim requires oauth.username.claim')
  const subject = { path: ['sub'], isJsonPath: false, prefix: '' }
  return [primary ?? subject, ...(fallback === undefined ? [] : [fallback])]
}

/** One member of a JSONPath: `['name']`, `.['name']` or `.name`. */
const pathSegment = /\.?\['([^'\\]+)'\]|\.([\w-]+)/gy

/** The only supported JSONPath is the selection of a nested member. */
function parseClaim(claim: Setting, isJsonPath: boolean): Omit<UserClaim, 'prefix'> {
  const text = claim.value.trim()
  if (!isJsonPath && !text.startsWith('[')) return { path: [text], isJsonPath: false }
  const query = text.replace(/^\$/, '')
  const segments = [...query.matchAll(pathSegment)]
  if (query === '' || segments.map(([whole]) => whole).join('') !== query)
    throw unusable(
      claim,
      "the only supported JSONPath is a nested claim, such as ['user'].['name']",
    )
  return { path: segments.map(([, quoted, bare]) => quoted ?? bare ?? ''), isJsonPath: true }
}
