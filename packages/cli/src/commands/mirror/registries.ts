/** Connects the schema copy to the registries of both clusters. */
import { sleepFor } from '@trimaran/common'
import { CliError, exitCodes, UsageError } from '@trimaran/common/tool'
import type { MirrorContext } from '@trimaran/mirror/context'
import type { SchemaAccess } from '@trimaran/mirror/schemas'
import { copySchemas } from '@trimaran/mirror/schemas/copy-schemas'
import { planSchemas, type SchemaCopy } from '@trimaran/mirror/schemas/schema-plan'
import { httpTransport, RegistryClient, RegistryClientError } from '@trimaran/registry/rest-client'
import { systemClock } from '@trimaran/runtime/clock'
import type { SchemaOptions, SourceOptions } from '../../program/mirror-options.ts'
import { registrySecurity } from '../../schemas/registry-security.ts'
import {
  areAllIn,
  parseUrls,
  selectRegistry,
  urlsInProperties,
} from '../../schemas/registry-selection.ts'
import { sourceProperties } from './connect.ts'

/** Managed registries limit the request rate. All of the mirror's requests are idempotent. */
const retryBackoffsMs = [250, 1000, 2000, 5000]
/** Longer than the 15 s for which a registry waits for a failover. */
const timeoutMs = 20_000

type Security = Awaited<ReturnType<typeof registrySecurity>>

function connect(side: 'source' | 'target', urls: readonly string[], security: Security) {
  const transport = httpTransport(urls, { ...security, timeoutMs })
  const configOption = side === 'source' ? '--source-config' : '--command-config'
  return new RegistryClient(async request => {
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
  })
}

/** On the way back, the copy only adds missing versions to the source's registry. */
export async function connectSchemas(
  options: Partial<SourceOptions> & SchemaOptions,
  context: MirrorContext,
  { isBack = false } = {},
): Promise<SchemaAccess['schemas']> {
  if (options.skipSchemas === true) return undefined
  const properties = sourceProperties(options)
  const urls =
    parseUrls('--source-registry', options.sourceRegistry) ?? urlsInProperties(properties)
  if (urls === null) {
    if (options.registry['registry'] === undefined) return undefined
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
  const onSource = connect('source', urls, sourceSecurity)
  const onTarget = connect('target', target.urls, await registrySecurity(target))
  const copy: SchemaCopy = {
    ...(isBack ? { from: onTarget, to: onSource } : { from: onSource, to: onTarget }),
    isAddOnly: isBack,
    onProgress(message) {
      context.signal.throwIfAborted()
      context.onEvent({ kind: 'progress', message })
    },
  }
  return {
    check: () => planSchemas(copy).catch(throwAsCliError),
    copy: hooks => copySchemas({ ...copy, ...hooks }).catch(throwAsCliError),
  }
}

function throwAsCliError(error: unknown): never {
  if (!(error instanceof RegistryClientError)) throw error
  const exitCode = error.failure === 'unreachable' ? exitCodes.unreachable : exitCodes.failed
  throw new CliError(`Cannot copy the schemas: ${error.message}.`, exitCode)
}
