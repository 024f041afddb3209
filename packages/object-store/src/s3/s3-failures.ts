import type { ObjectStoreFailure } from '@trimaran/common/object-store'
import type { S3StoreConfig } from '@trimaran/config/object-store-config'
import { describeProxy, proxyAuthenticationHint, ProxyError } from '@trimaran/security/http-errors'
import { findForwardingProxy } from '@trimaran/security/proxy-rules'

/** `ifIdempotent` means that the request may have taken effect. */
type Retry = 'never' | 'ifIdempotent' | 'always'

export class S3Failure extends Error {
  readonly reason: ObjectStoreFailure
  readonly retry: Retry

  constructor(reason: ObjectStoreFailure, problem: string, retry: Retry) {
    super(problem)
    this.reason = reason
    this.retry = retry
  }
}

interface SdkError {
  readonly name?: string
  readonly code?: string
  readonly message?: string
  readonly syscall?: string
  readonly Region?: string
  readonly $metadata?: { readonly httpStatusCode?: number }
  readonly $response?: { readonly headers?: Readonly<Record<string, string>> }
}

/** Returns 0 if there was no response. */
export const statusOf = (error: unknown): number =>
  (error as SdkError).$metadata?.httpStatusCode ?? 0

export function codeOf(error: unknown): string {
  const { name, code = name } = error as SdkError
  return typeof code === 'string' && /^[\w.]{1,64}$/.test(code) ? code : 'Unknown'
}

export const checksumMismatch = /BadDigest|InvalidDigest|ChecksumMismatch/

const s3Key = (name: string): string => `rsm.config.storage.s3.${name}`
export const endpointHint = `check ${s3Key('endpoint.url')} and ${s3Key('path.style.access.enabled')}`

/** AWS names a denied action in its message. Only known names are copied from there. */
const deniedActionOf = (error: unknown): string =>
  /\b(?:kms:(?:GenerateDataKey|Decrypt)|s3:(?:(?:Get|Put|Delete)Object|ListBucket))\b/.exec(
    (error as SdkError).message ?? '',
  )?.[0] ?? ''

const signatureOf = (error: unknown): string =>
  `${statusOf(error)} ${codeOf(error)} ${deniedActionOf(error)}`

export const isKmsError = (error: unknown): boolean => / kms/i.test(signatureOf(error))

/** The first pattern that matches `STATUS CODE ACTION` applies. */
type Rule = readonly [RegExp, ObjectStoreFailure, Retry, hint: string]

const connectionRules: readonly Rule[] = [
  [/^407/, 'misconfigured', 'never', "check the proxy's user and password"],
  [
    /CERT|SELF_SIGNED|LEAF_SIGNATURE/,
    'misconfigured',
    'never',
    "check the endpoint's certificate, or trust its CA with NODE_EXTRA_CA_CERTS",
  ],
]

const credentialRules: readonly Rule[] = [
  ...connectionRules,
  [/ProviderError/, 'denied', 'never', 'configure an access key or a workload identity'],
  [
    /InvalidIdentityToken|IDPRejectedClaim/,
    'denied',
    'never',
    "check the web identity token's audience, and the account's OIDC provider",
  ],
  [/ExpiredToken/, 'denied', 'never', 'renew the web identity token or the source credentials'],
  [
    /InvalidClientTokenId|SignatureDoesNotMatch/,
    'denied',
    'never',
    "check the source profile's access key",
  ],
  [/RegionDisabled/, 'misconfigured', 'never', "activate STS in the bucket's region"],
  [/^429|Throttl/, 'throttled', 'always', "the account has exceeded STS's request quota"],
  [/IDPCommunicationError/, 'unavailable', 'always', 'check that STS can reach the OIDC provider'],
  [
    /^4/,
    'denied',
    'never',
    "check the role's ARN, and that its trust policy allows sts:AssumeRoleWithWebIdentity or sts:AssumeRole for this identity",
  ],
]

const rules: readonly Rule[] = [
  ...connectionRules,
  [
    / kms:|KMS\.AccessDenied/,
    'denied',
    'never',
    "allow kms:GenerateDataKey and kms:Decrypt on the bucket's KMS key, also in the key policy",
  ],
  [/KMS\.Throttl/, 'throttled', 'ifIdempotent', 'enable S3 Bucket Keys, or raise the KMS quota'],
  [/^5\d+ KMS/, 'unavailable', 'ifIdempotent', 'check the health of KMS'],
  [
    / KMS/,
    'misconfigured',
    'never',
    "check that the bucket's KMS key exists, is enabled and is not pending deletion",
  ],
  [
    /NoSuchBucket|InvalidBucketName/,
    'misconfigured',
    'never',
    `create the bucket, or correct ${s3Key('bucket.name')}`,
  ],
  [
    /^30\d|AuthorizationHeaderMalformed|InvalidRegion|IllegalLocationConstraint/,
    'misconfigured',
    'never',
    `check ${s3Key('region')} and the endpoint`,
  ],
  [
    /ExpiredToken|InvalidToken|TokenRefreshRequired/,
    'denied',
    'always',
    'the credentials have expired or are invalid; renew them',
  ],
  [
    /InvalidAccessKeyId|SignatureDoesNotMatch/,
    'denied',
    'never',
    'check the access key ID and the secret access key',
  ],
  [/RequestTimeTooSkewed/, 'denied', 'always', "synchronize the node's clock"],
  [
    /InvalidObjectState/,
    'misconfigured',
    'never',
    'the object is archived; restore it, and remove the lifecycle rule',
  ],
  [
    /^40[13]/,
    'denied',
    'never',
    'check the credentials, and allow s3:GetObject, s3:PutObject, s3:DeleteObject and s3:ListBucket',
  ],
  [
    /^429|SlowDown|Throttl/,
    'throttled',
    'ifIdempotent',
    "lower the copy and fetch quotas, or raise the store's request limit",
  ],
  [checksumMismatch, 'corrupt', 'always', 'the upload was corrupted in transit; check the network'],
  [/^409/, 'unavailable', 'always', 'a concurrent request for the object was in progress'],
  [/^408|Timeout|ETIMEDOUT/, 'timeout', 'ifIdempotent', "check the store's health"],
  [/InvalidStorageClass/, 'misconfigured', 'never', `check ${s3Key('storage.class')}`],
  [/^501/, 'misconfigured', 'never', 'use a store that supports conditional writes'],
  // A MinIO server that is shutting down cancels its requests with 499.
  [
    /^5|^499|IncompleteBody/,
    'unavailable',
    'ifIdempotent',
    "check the store's health and free space",
  ],
  [/^4|EPROTO/, 'misconfigured', 'never', endpointHint],
]

const classifyProxyError = ({ message, isTransient }: ProxyError): S3Failure =>
  isTransient
    ? new S3Failure('unavailable', message, 'always')
    : new S3Failure('misconfigured', message, 'never')

/** Reports codes but no messages, because stores and credential providers quote secrets in them. */
export function classifyFailure(error: unknown, config: S3StoreConfig): S3Failure {
  if (error instanceof S3Failure) return error
  if (error instanceof ProxyError) return classifyProxyError(error)
  const [status, code] = [statusOf(error), codeOf(error)]
  const [
    ,
    reason = 'unavailable',
    retry = 'ifIdempotent',
    hint = 'check the endpoint and the network',
  ] = rules.find(([pattern]) => pattern.test(signatureOf(error))) ?? []
  const { Region = '', $response } = error as SdkError
  const region = $response?.headers?.['x-amz-bucket-region'] ?? Region
  const details = [
    config.endpoint ?? `Amazon S3 in ${config.region}`,
    status === 0 ? [] : `HTTP ${status}`,
    deniedActionOf(error) === '' ? [] : `${deniedActionOf(error)} is denied`,
    /^[a-z\d-]{1,32}$/.test(region) && region !== config.region ? `the bucket is in ${region}` : [],
  ]
  const advice = withProxyAdvice(hint, error, config)
  return new S3Failure(reason, `${code} (${details.flat().join(', ')}); ${advice}`, retry)
}

/** With plain HTTP, a failure without a request ID may come from the proxy instead of the store. */
function withProxyAdvice(hint: string, error: unknown, config: S3StoreConfig): string {
  const url = URL.parse(config.endpoint ?? '')
  if (url === null || (error as SdkError).$response?.headers?.['x-amz-request-id']) return hint
  const proxy = findForwardingProxy(process.env, url)
  if (proxy === null) return hint
  if (statusOf(error) === 407) return proxyAuthenticationHint(proxy)
  return `${hint}; the request went through ${describeProxy(proxy)}`
}

/** Classifies an error of the SDK's credential chain. No request has reached the store. */
export function classifyCredentialsFailure(error: unknown, config: S3StoreConfig): S3Failure {
  const source = config.credentialSource ? ` by ${config.credentialSource}CredentialsProvider` : ''
  const failure = (reason: ObjectStoreFailure, problem: string, retry: Retry): S3Failure =>
    new S3Failure(reason, `no credentials could be loaded${source}: ${problem}`, retry)
  const known = error instanceof ProxyError ? classifyProxyError(error) : error
  if (known instanceof S3Failure) return failure(known.reason, known.message, known.retry)
  const [status, code] = [statusOf(error), codeOf(error)]
  if ((error as SdkError).syscall === 'open' || code === 'EISDIR') {
    const problem = `the token file cannot be read (${code}); check AWS_WEB_IDENTITY_TOKEN_FILE or AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE, and its volume`
    return failure('denied', problem, 'never')
  }
  const [
    ,
    reason = 'unavailable',
    retry = 'always',
    hint = 'check the network path to STS or the credentials endpoint',
  ] = credentialRules.find(([pattern]) => pattern.test(signatureOf(error))) ?? []
  return failure(reason, `${code}${status === 0 ? '' : ` (STS, HTTP ${status})`}; ${hint}`, retry)
}
