import { aclJson } from '@trimaran/admin/acl-text'
import { describeAcls, findInactiveSubnets } from '@trimaran/admin/acls'
import { ResponseError } from '@trimaran/admin/client'
import { describeQuotas } from '@trimaran/admin/quotas'
import { printable } from '@trimaran/common/printable'
import { exitCodes, formatCount } from '@trimaran/common/tool'
import {
  formatAccessScript,
  mapPrincipals,
  parsePrincipalMap,
} from '@trimaran/mirror/plan/access-script'
import { listNames } from '@trimaran/mirror/rejection'
import { type Api, apis, errorCodes } from '@trimaran/protocol'
import { printJson, printNotice, printWarning, writeStdout } from '@trimaran/terminal/output'
import { readText } from '@trimaran/terminal/read-text'
import type { SourceOptions } from '../../program/mirror-options.ts'
import { withSource } from './connect.ts'

export async function exportAccess(
  options: SourceOptions & { readonly principalMap?: string; readonly json?: boolean },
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
    const acls = await read('ACLs', apis.describeAcls, 'DESCRIBE', () => describeAcls(source))
    return {
      acls,
      enforcesSubnets: (await findInactiveSubnets(source, acls)).length === 0,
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
  const { script, unsupported } = formatAccessScript({ acls, quotas }, access.enforcesSubnets)
  if (unsupported.length > 0)
    printWarning(
      `The script stops before any change, because it cannot apply ${listNames(unsupported)}. An ACL needs a User principal, and as its host *, an IP address, or a subnet that the source enforces. Omitting a DENY can grant access.`,
    )
  if (options.json === true) printJson({ acls: acls.map(aclJson), quotas })
  else await writeStdout(script)
  printNotice(
    `Exported ${formatCount(acls.length, 'ACL')} and ${formatCount(quotas.length, 'quota')}. Passwords, super users, IAM policies and role bindings cannot be exported.`,
  )
}
