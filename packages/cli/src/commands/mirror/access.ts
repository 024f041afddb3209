/** `mirror export-access` and `mirror apply-access`. */
import { createAcls, describeAcls, hasAuthorizer } from '@trimaran/admin/acls'
import { ResponseError } from '@trimaran/admin/client'
import { alterQuotas, describeQuotas } from '@trimaran/admin/quotas'
import { splitIntoChunks } from '@trimaran/admin/request-round'
import { printable } from '@trimaran/common/printable'
import { CliError, exitCodes, formatCount } from '@trimaran/common/tool'
import {
  formatAccess,
  mapPrincipals,
  parseAccess,
  parsePrincipalMap,
} from '@trimaran/kafka-import/mirror/plan/access-file'
import { listNames } from '@trimaran/kafka-import/mirror/plan/plan-issues'
import { aclPermissions, type Api, apis, errorCodes } from '@trimaran/protocol'
import {
  printJson,
  printLine,
  printNotice,
  printWarning,
  writeStdout,
} from '@trimaran/terminal/output'
import { readText } from '@trimaran/terminal/read-text'
import { withClient } from '@trimaran/terminal/with-client'
import type { SourceOptions } from '../../program/mirror-options.ts'
import type { ClientCommandOptions } from '../../program/options.ts'
import { withSource } from './connect.ts'

export async function exportAccess(
  options: SourceOptions & { readonly principalMap?: string },
): Promise<void> {
  const { principalMap: file } = options
  const principals = file === undefined ? new Map() : parsePrincipalMap(readText(file), file)
  const access = await withSource(options, async source => {
    await source.metadata([])
    const broker = await source.anyBroker()
    // Managed services often withhold one of the two lists.
    const read = async <T>(
      noun: string,
      api: Api,
      permission: string,
      list: () => Promise<T[]>,
    ) => {
      let reason = `The source does not support ${api.name}.`
      try {
        if (broker.versionOf(api) !== null) return await list()
      } catch (error) {
        if (!(error instanceof ResponseError)) throw error
        if (error.status.errorCode === errorCodes.SECURITY_DISABLED) return []
        reason = `Reading them requires ${permission} on the cluster: ${error.message}`
      }
      printWarning(`${noun} are missing from the export. ${reason}`)
      process.exitCode = exitCodes.partialFailure
      return []
    }
    return {
      acls: await read('ACLs', apis.describeAcls, 'DESCRIBE', () => describeAcls(source)),
      quotas: await read('Quotas', apis.describeClientQuotas, 'DESCRIBE_CONFIGS', () =>
        describeQuotas(source, [], false),
      ),
    }
  })
  const { acls, quotas, unused } = mapPrincipals(access, principals)
  if (unused.length > 0)
    printWarning(
      printable(`No ACL or quota has these principals of ${file}: ${listNames(unused)}.`),
    )
  await writeStdout(formatAccess({ acls, quotas }))
  printNotice(
    `Exported ${formatCount(acls.length, 'ACL')} and ${formatCount(quotas.length, 'quota')}. Passwords, super users, IAM policies and role bindings cannot be exported.`,
  )
}

/** Stays below the controller's limit of 10,000 records for one request. */
const aclsPerRequest = 5000

export async function applyAccess(
  file: string,
  options: ClientCommandOptions & { readonly dryRun?: boolean },
): Promise<void> {
  const { acls, quotas } = parseAccess(readText(file), file)
  const { dryRun = false } = options
  await withClient(options, async client => {
    if (acls.length > 0 && !(await hasAuthorizer(client)))
      throw new CliError(
        'The target has no authorizer, so it cannot enforce ACLs. Set authorizer.class.name on its nodes.',
      )
    if (dryRun) return
    for (const { entity, values } of quotas)
      await alterQuotas(client, entity, Object.entries(values))
    // A failure must not leave an ALLOW without the DENY that restricts it.
    for (const permission of [aclPermissions.deny, aclPermissions.allow])
      for (const chunk of splitIntoChunks(
        acls.filter(each => each.permissionType === permission),
        aclsPerRequest,
      ))
        await createAcls(client, chunk)
  })
  if (options.json === true)
    return printJson({ aclCount: acls.length, quotaCount: quotas.length, dryRun })
  printLine(
    `${dryRun ? 'Would apply' : 'Applied'} ${formatCount(acls.length, 'ACL')} and ${formatCount(quotas.length, 'quota')}.`,
  )
}
