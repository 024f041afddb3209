import { isIP } from 'node:net'
import { describeAcls, describeAuthorizer } from '@trimaran/admin/acls'
import { printable } from '@trimaran/common/printable'
import { exitCodes } from '@trimaran/common/tool'
import { Authorizer, hasValidSubnet, patternTypes } from '@trimaran/protocol'
import { green, printJson, printLine, printWarning, red } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import type { RunningCommand } from '../program/suggested-command.ts'
import { warnAboutInactiveSubnets } from './acls.ts'
import {
  aclJson,
  decisionText,
  pairOperations,
  formatOperation,
  toUserPrincipal,
  type ResourceOptions,
  parseAclResources,
  resourceText,
} from '@trimaran/admin/acl-text'

/**
 * Evaluates the request locally, using the brokers' authorizer code and the ACLs and settings
 * fetched from a broker.
 */
export async function check(
  user: string,
  operations: string,
  options: ClientCommandOptions & ResourceOptions & { readonly host?: string },
  command: RunningCommand,
): Promise<void> {
  const principal = toUserPrincipal(user)
  const resources = parseAclResources(options, false)
  const requests = pairOperations(resources, operations)
  const filters = resources.map(each => ({ ...each, patternType: patternTypes.match }))
  const [acls, settings] = await withClient(
    options,
    async client =>
      [await describeAcls(client, filters), await describeAuthorizer(client)] as const,
  )
  const { host = '' } = options
  if (settings.isHidden)
    printWarning(
      'The broker does not expose super.users or allow.everyone.if.no.acl.found, so only ACLs are evaluated.',
    )
  if (host === '' && acls.some(acl => acl.host !== '*'))
    printWarning('Some ACLs apply to a specific client address. Pass --host to evaluate them.')
  if (host !== '' && isIP(host) === 0)
    printWarning(printable(`"${host}" is not a single IP address, so no client has this host.`))
  if (!settings.enforcesSubnets && acls.some(hasValidSubnet)) warnAboutInactiveSubnets(command)
  const authorizer = new Authorizer(acls, settings)
  const decisions = requests.map(request => ({
    operation: formatOperation(request.operation),
    resource: resourceText(request),
    decision: authorizer.decide({ ...request, principal, host }),
  }))
  if (decisions.some(({ decision }) => !decision.isAllowed)) process.exitCode = exitCodes.failed
  if (options.json === true) {
    return printJson(
      decisions.map(({ decision, ...fields }) => ({
        principal,
        ...fields,
        ...decision,
        acl: decision.rule === 'acl' ? aclJson(decision.acl) : null,
      })),
    )
  }
  for (const { operation, resource, decision } of decisions) {
    const verdict = decision.isAllowed ? green('allowed') : red('denied ')
    const text = `${principal} ${operation} on ${resource}: ${decisionText(decision)}`
    printLine(`${verdict}  ${printable(text)}`)
  }
}
