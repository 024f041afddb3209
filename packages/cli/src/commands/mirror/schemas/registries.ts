/** Connects the schema copy to the registries of both clusters. */
import { sleepFor } from '@trimaran/common'
import { CliError, exitCodes, UsageError } from '@trimaran/common/tool'
import type { MirrorContext } from '@trimaran/kafka-import/mirror/context'
import { rejectIfBlocked } from '@trimaran/kafka-import/mirror/plan/plan-issues'
import { includesSchemas, recordSchemaCopy } from '@trimaran/kafka-import/mirror/plan/schema-record'
import {
  httpTransport,
  RegistryClient,
  RegistryClientError,
  type RegistryTransport,
} from '@trimaran/registry/rest-client'
import { systemClock } from '@trimaran/runtime/clock'
import type { SchemaOptions, SourceOptions } from '../../../program/mirror-options.ts'
import { registrySecurity } from '../../../schemas/registry-security.ts'
import {
  areAllIn,
  parseUrls,
  selectRegistry,
  urlsInProperties,
} from '../../../schemas/registry-selection.ts'
import { sourceProperties } from '../connect.ts'
import { copySchemas, countChanges } from './copy-schemas.ts'
import { planSchemas, type SchemaCopy, type SchemaPlan } from './schema-plan.ts'

type Options = SourceOptions & SchemaOptions

/** Managed registries limit the request rate. All of the mirror's requests are idempotent. */
const retryBackoffsMs = [250, 1000, 2000, 5000]
/** Longer than the 15 s for which a registry waits for a failover. */
const timeoutMs = 20_000

const withRetries =
  (transport: RegistryTransport, side: string, configOption: string): RegistryTransport =>
  async request => {
    for (let attempt = 0; ; attempt++) {
      const response = await transport(request)
      const { status } = response
      if (status === 401 || status === 403)
        throw new CliError(
          `The ${side} registry denied ${request.method} ${request.url} with status ${status}. Check basic.auth.user.info in ${configOption}, and that user's permissions.`,
        )
      const backoffMs = retryBackoffsMs[attempt]
      if ((status !== 429 && status < 500) || backoffMs === undefined) return response
      await sleepFor(systemClock, backoffMs)
    }
  }

async function connect(options: Options, context: MirrorContext): Promise<SchemaCopy | null> {
  if (options.skipSchemas === true) return null
  const properties = sourceProperties(options)
  const urls =
    parseUrls('--source-registry', options.sourceRegistry) ?? urlsInProperties(properties)
  if (urls === null) {
    if (options.registry['registry'] === undefined) return null
    throw new UsageError(
      '--registry requires --source-registry, or schema.registry.url in --source-config.',
    )
  }
  // The default address could be the source's registry, or that of an unrelated cluster.
  const target = await selectRegistry(options.registry, () => {
    throw new UsageError(
      "Specify the target's schema registry with --registry, or pass --skip-schemas.",
    )
  })
  if (urls.some(url => areAllIn([url], target.urls)))
    throw new UsageError(
      'The source and the target have the same schema registry. Correct --registry, or pass --skip-schemas to keep using it.',
    )
  const sourceSecurity = await registrySecurity({ urls, properties, isBuiltIn: false }, {})
  const from = httpTransport(urls, { ...sourceSecurity, timeoutMs })
  const to = httpTransport(target.urls, { ...(await registrySecurity(target)), timeoutMs })
  return {
    from: new RegistryClient(withRetries(from, 'source', '--source-config')),
    to: new RegistryClient(withRetries(to, 'target', '--command-config')),
    onProgress(message) {
      context.signal.throwIfAborted()
      context.onEvent({ kind: 'progress', message })
    },
  }
}

function throwAsCliError(error: unknown): never {
  if (!(error instanceof RegistryClientError)) throw error
  const exitCode = error.failure === 'unreachable' ? exitCodes.unreachable : exitCodes.failed
  throw new CliError(`Cannot copy the schemas: ${error.message}.`, exitCode)
}

/** Returns null if no source registry is configured. */
export async function checkSchemas(options: Options, context: MirrorContext) {
  const copy = await connect(options, context)
  return copy && planSchemas(copy).catch(throwAsCliError)
}

/**
 * Returns a function that runs one pass and resolves to its number of changes, or null if no source
 * registry is configured. The direction `back` only adds missing versions to the source's registry.
 */
export async function schemaCopier(
  options: Options,
  context: MirrorContext,
  direction: 'forward' | 'back' = 'forward',
): Promise<((pass?: { checkOnly?: boolean }) => Promise<number>) | null> {
  const forward = await connect(options, context)
  if (forward === null) {
    if (options.skipSchemas === true || !(await includesSchemas(context))) return null
    throw new UsageError(
      'This migration includes schemas, and the newest ones would be left behind. Specify --source-registry and --registry, or pass --skip-schemas.',
    )
  }
  if (direction === 'forward') await recordSchemaCopy(context)
  const reversed = { ...forward, from: forward.to, to: forward.from, isAddOnly: true }
  const copy = direction === 'forward' ? forward : reversed
  const reported = new Set<string>()
  let last: SchemaPlan | undefined
  return async ({ checkOnly = false } = {}) => {
    const plan = checkOnly
      ? await planSchemas(copy).catch(throwAsCliError)
      : (last = await copySchemas(copy, last?.inventory).catch(throwAsCliError))
    rejectIfBlocked(plan.issues)
    for (const { message } of plan.issues) {
      if (!reported.has(message)) context.onEvent({ kind: 'warning', message })
      reported.add(message)
    }
    return countChanges(plan)
  }
}
