import type { ObjectStoreFailure } from '@trimaran/common/object-store'
import type { S3StoreConfig } from '@trimaran/config/object-store-config'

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
  readonly Region?: string
  readonly $metadata?: { readonly httpStatusCode?: number }
  readonly $response?: { readonly headers?: Readonly<Record<string, string>> }
}

/** Returns 0 if there was no response. */
export const statusOf = (error: unknown): number =>
  (error as SdkError).$metadata?.httpStatusCode ?? 0

export function codeOf(error: unknown): string {
  const { name, code = name } = error as SdkError
  return typeof code === 'string' && /^\w{1,64}$/.test(code) ? code : 'Unknown'
}

export const checksumMismatch = /BadDigest|InvalidDigest|ChecksumMismatch/

const s3Key = (name: string): string => `rsm.config.storage.s3.${name}`
export const endpointHint = `check ${s3Key('endpoint.url')} and ${s3Key('path.style.access.enabled')}`

/** The first pattern that matches `STATUS CODE` applies. */
const rules: readonly (readonly [RegExp, ObjectStoreFailure, Retry, hint: string])[] = [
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
  [
    /ProviderError|InvalidIdentityToken/,
    'denied',
    'never',
    'no credentials could be loaded; configure an access key or a workload identity',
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
  [
    /CERT|SELF_SIGNED|LEAF_SIGNATURE/,
    'misconfigured',
    'never',
    "check the endpoint's certificate, or trust its CA with NODE_EXTRA_CA_CERTS",
  ],
  [/InvalidStorageClass/, 'misconfigured', 'never', `check ${s3Key('storage.class')}`],
  [/^501/, 'misconfigured', 'never', 'use a store that supports conditional writes'],
  [/^5|IncompleteBody/, 'unavailable', 'ifIdempotent', "check the store's health and free space"],
  [/^4|EPROTO/, 'misconfigured', 'never', endpointHint],
]

/** Reports codes but no messages, because stores and credential providers quote secrets in them. */
export function classifyFailure(error: unknown, config: S3StoreConfig): S3Failure {
  if (error instanceof S3Failure) return error
  const [status, code] = [statusOf(error), codeOf(error)]
  const [
    ,
    reason = 'unavailable',
    retry = 'ifIdempotent',
    hint = 'check the endpoint and the network',
  ] = rules.find(([pattern]) => pattern.test(`${status} ${code}`)) ?? []
  const { Region = '', $response } = error as SdkError
  const region = $response?.headers?.['x-amz-bucket-region'] ?? Region
  const details = [
    config.endpoint ?? `Amazon S3 in ${config.region}`,
    status === 0 ? [] : `HTTP ${status}`,
    /^[a-z\d-]{1,32}$/.test(region) && region !== config.region ? `the bucket is in ${region}` : [],
  ]
  return new S3Failure(reason, `${code} (${details.flat().join(', ')}); ${hint}`, retry)
}
