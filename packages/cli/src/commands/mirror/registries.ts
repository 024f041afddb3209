/** Connects the schema copy to the registries of both clusters. */
import { sleepFor } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'
import { CliError, exitCodes, UsageError } from '@trimaran/common/tool'
import type { MirrorContext } from '@trimaran/mirror/context'
import type { SchemaAccess } from '@trimaran/mirror/schemas'
import { copySchemas, endImports } from '@trimaran/mirror/schemas/copy-schemas'
import { planSchemas, type SchemaCopy } from '@trimaran/mirror/schemas/schema-plan'
import type { FailoverOptions } from '@trimaran/mirror/standby/failover'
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
          `The ${side} registry denied ${request.method} ${request.url} with status ${status}: ${printable(response.body.slice(0, 300))}. Check basic.auth.user.info in ${configOption}, and that user's permissions.`,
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
  { isBack = false, isAddOnly = isBack }: { isBack?: boolean; isAddOnly?: boolean } = {},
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
    isAddOnly,
    onProgress(message) {
      context.signal.throwIfAborted()
      context.onEvent({ kind: 'progress', message })
    },
  }
  return {
    check: () => planSchemas(copy).catch(throwAsCliError),
    copy: overrides => copySchemas({ ...copy, ...overrides }).catch(throwAsCliError),
  }
}

/** Connects on first use, because most failovers need no registry. */
export function lazyTargetRegistry(options: SchemaOptions): FailoverOptions['targetRegistry'] {
  if (options.skipSchemas === true) return undefined
  const open = async (): Promise<RegistryClient> => {
    const target = await selectRegistry(options.registry, () => {
      throw new UsageError(
        "A schema copy is unfinished, and may have left subjects in IMPORT mode, in which they reject new schemas. Specify the target's schema registry with --registry, or pass --skip-schemas.",
      )
    })
    return connect('target', target.urls, await registrySecurity(target))
  }
  let opening: Promise<RegistryClient> | undefined
  const use = <T>(work: (registry: RegistryClient) => Promise<T>): Promise<T> =>
    (opening ??= open()).then(work).catch((error: unknown) => {
      if (!(error instanceof RegistryClientError)) throw error
      throw new CliError(
        `Cannot end the IMPORT modes of an unfinished schema copy: ${error.message}. Check --registry, or pass --skip-schemas.`,
        exitCodeOf(error),
      )
    })
  return {
    check: () => use(registry => registry.subjects()),
    endImports: unlisted => use(registry => endImports(registry, unlisted)),
  }
}

const exitCodeOf = ({ failure }: RegistryClientError) =>
  failure === 'unreachable' ? exitCodes.unreachable : exitCodes.failed

function throwAsCliError(error: unknown): never {
  if (!(error instanceof RegistryClientError)) throw error
  throw new CliError(
    `A request to a schema registry has failed: ${error.message}.`,
    exitCodeOf(error),
  )
}
