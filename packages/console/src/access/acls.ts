/** The console's routes that list, evaluate, create and delete ACLs. */
import { isIP } from 'node:net'
import {
  aclJson,
  aclText,
  decisionText,
  parseOperation,
  formatOperation,
  toUserPrincipal,
  resourceText,
  isUsableHost,
} from '@trimaran/admin/acl-text'
import {
  aclKey,
  type AclFilter,
  createEnforcedAcls,
  deleteAcls,
  describeAcls,
  describeAuthorizer,
  hasAuthorizer,
  type AclResource,
} from '@trimaran/admin/acls'
import { type AclWording, checkNewAcl, describeStoredAclMistake } from '@trimaran/admin/name-checks'
import type { ClusterClient } from '@trimaran/client'
import { printableShellQuote } from '@trimaran/common/printable'
import { mistakeLabel, tableFilter } from '@trimaran/common/table-filter'
import { pluralize } from '@trimaran/diagnostics/format'
import {
  type Acl,
  aclOperations,
  aclPermissions,
  Authorizer,
  clusterResourceName,
  isOperationOf,
  operationsByResourceType,
  patternTypes,
  resourceTypes,
  hasValidSubnet,
} from '@trimaran/protocol'
import { flag, listOf, oneOf, optional, paginate, paging, text, type Input } from '../input.ts'
import { connectionArgs, equivalentCommand, type CommandOptions } from '../equivalent-command.ts'
import { HttpError } from '../http-error.ts'
import type { Permission } from '../permissions.ts'
import { action, get, type RequestContext } from '../route.ts'
import { similarAclNameWarnings } from './similar-names.ts'

const typeCodes = {
  topic: resourceTypes.topic,
  group: resourceTypes.group,
  cluster: resourceTypes.cluster,
  'transactional-id': resourceTypes.transactionalId,
  'delegation-token': resourceTypes.delegationToken,
  user: resourceTypes.user,
}
export type ResourceTypeName = keyof typeof typeCodes

/** The resource types that the `trimaran acls` command supports. */
const cliResourceTypes = ['topic', 'group', 'cluster', 'transactional-id'] as const

/** The fields of a row of the `acls` route, and of `trimaran acls list --json`. */
const patternFields = {
  permission: oneOf('allow', 'deny'),
  principal: text(),
  /** Required for every resource type except the cluster. */
  resourceName: optional(text()),
  patternType: optional(oneOf('literal', 'prefixed'), 'literal'),
  host: optional(text(), '*'),
}
type Pattern = Input<typeof patternFields> & { readonly resourceType: ResourceTypeName }

function toAclResource(
  input: Pick<Pattern, 'resourceType' | 'resourceName' | 'patternType'>,
): AclResource {
  const { resourceType, patternType } = input
  const { resourceName = resourceType === 'cluster' ? clusterResourceName : undefined } = input
  if (resourceName === undefined)
    throw new HttpError(400, `A resource name is required for resource type ${resourceType}.`)
  return {
    resourceType: typeCodes[resourceType],
    resourceName,
    patternType: patternTypes[patternType],
  }
}

const buildAcl = (pattern: Pattern, operation: string): Acl => ({
  ...toAclResource(pattern),
  principal: pattern.principal,
  host: pattern.host,
  permissionType: aclPermissions[pattern.permission],
  operation: parseOperation(operation),
})

/** Returns null for a resource that the `trimaran acls` command cannot express. */
function resourceOptions(pattern: Pattern): CommandOptions | null {
  const { resourceName: name } = toAclResource(pattern)
  const isPrefix = pattern.patternType === 'prefixed'
  if (!cliResourceTypes.some(type => type === pattern.resourceType)) return null
  if (pattern.resourceType === 'cluster')
    return name === clusterResourceName && !isPrefix ? { cluster: true } : null
  const literal = !isPrefix && name.length > 1 && name.endsWith('*')
  return { [pattern.resourceType]: isPrefix ? `${name}*` : name, literal }
}

function checkHost(host: string): void {
  if (!isUsableHost(host))
    throw new HttpError(400, 'The host must be an IP address, a subnet such as 10.0.0.0/8, or *.')
}

async function fetchAcls(client: ClusterClient, filter: AclFilter = {}): Promise<Acl[]> {
  if (await hasAuthorizer(client)) return describeAcls(client, [filter])
  throw new HttpError(
    409,
    'This cluster has no authorizer, so ACLs have no effect. Set authorizer.class.name.',
  )
}

/** Returns warnings about indirect changes in access, such as locking out the current user. */
async function sideEffectWarnings(
  context: RequestContext,
  before: readonly Acl[],
  after: readonly Acl[],
  resource: AclResource,
) {
  const settings = await describeAuthorizer(context.client)
  const [oldAuthorizer, newAuthorizer] = [
    new Authorizer(before, settings),
    new Authorizer(after, settings),
  ]
  const cluster = { resourceType: resourceTypes.cluster, resourceName: clusterResourceName }
  const callerAlterRequest = {
    ...cluster,
    principal: context.principal,
    host: '',
    operation: aclOperations.alter,
  }
  const anonymousRequest = {
    ...resource,
    principal: '',
    host: '',
    operation: aclOperations.describe,
  }
  const isOpen = (authorizer: Authorizer): boolean =>
    settings.allowsIfNoAclFound && authorizer.decide(anonymousRequest).rule === 'noAclFound'
  const name = resourceText(resource)
  return [
    oldAuthorizer.decide(callerAlterRequest).isAllowed &&
      !newAuthorizer.decide(callerAlterRequest).isAllowed &&
      'You will lose ALTER on the cluster, and will not be able to undo this yourself.',
    isOpen(oldAuthorizer) &&
      !isOpen(newAuthorizer) &&
      `This is the first ACL for ${name}, which is currently open to all users. Afterwards, only users allowed by an ACL will have access.`,
    !isOpen(oldAuthorizer) &&
      isOpen(newAuthorizer) &&
      `This is the last ACL for ${name}. Without it, all users will have access (allow.everyone.if.no.acl.found).`,
  ].filter(each => each !== false)
}

const altersCluster = (): readonly Permission[] => [['alter', 'cluster']]
const aclSentence = (acl: Acl): string => aclText(acl).replace(/^./, first => first.toUpperCase())

const wording: AclWording = {
  prefix: name => `use the name "${name}" with the pattern type Prefixed`,
  allNames: 'use the name * with the pattern type Literal',
  exact: 'select "Exact names"',
}

const createFields = {
  ...patternFields,
  resourceType: oneOf(...cliResourceTypes),
  operations: listOf(text(), { min: 1, max: 20 }),
  /** Stores the names as they are, even if they are unlikely to match. */
  exact: flag(),
}

function buildNewAcls(input: Input<typeof createFields>): Acl[] {
  checkHost(input.host)
  const pattern = { ...input, principal: toUserPrincipal(input.principal) }
  return [...new Set(input.operations)].map(operationName => {
    const acl = buildAcl(pattern, operationName)
    if (!input.exact) checkNewAcl(acl, wording)
    if (isOperationOf(acl.resourceType, acl.operation)) return acl
    throw new HttpError(
      400,
      `${formatOperation(acl.operation)} is not a valid operation for resource type ${input.resourceType}.`,
    )
  })
}

const createAcl = action({
  input: createFields,
  permissions: altersCluster,
  async preview(context, input) {
    const acls = buildNewAcls(input)
    const options = resourceOptions(input)
    if (options === null)
      throw new HttpError(400, 'The cluster resource does not accept a name or a prefix.')
    const before = await fetchAcls(context.client)
    const operations = acls.map(acl => formatOperation(acl.operation)).join()
    const mistakes = acls.flatMap(acl => describeStoredAclMistake(acl, wording) ?? [])
    return {
      sentences: acls.map(acl => `${aclSentence(acl)}.`),
      warnings: [
        ...new Set(mistakes.map(mistake => `This ACL is unlikely to match: ${mistake}.`)),
        ...(await similarAclNameWarnings(context, input.principal, toAclResource(input))),
        ...(await sideEffectWarnings(context, before, [...before, ...acls], toAclResource(input))),
      ],
      command: equivalentCommand(
        context,
        `acls ${input.permission}`,
        [input.principal, operations],
        {
          ...options,
          host: input.host === '*' ? undefined : input.host,
          exact: input.exact,
        },
      ),
    }
  },
  async run({ client }, input) {
    const acls = buildNewAcls(input)
    await createEnforcedAcls(client, acls)
    return { sentence: `Added ${pluralize(acls.length, 'ACL')}.` }
  },
})

const deleteFields = {
  ...patternFields,
  resourceType: oneOf(...cliResourceTypes, 'delegation-token', 'user'),
  operation: text(),
}

function deleteCommand(context: RequestContext, input: Input<typeof deleteFields>): string {
  const { principal, operation, host, permission, resourceType, patternType } = input
  const options = resourceOptions(input)
  if (options !== null && principal.startsWith('User:')) {
    const filter = { user: principal, operation, ...options, host, permission, yes: true }
    return equivalentCommand(context, 'acls delete', [], filter)
  }
  const { resourceName } = toAclResource(input)
  const resources: Partial<Record<ResourceTypeName, readonly string[]>> = {
    cluster: ['--cluster'],
    user: ['--user-principal', resourceName],
  }
  const args = [
    [...connectionArgs(context.settings, '--bootstrap-server'), '--remove', '--force'],
    [`--${permission}-principal`, principal, `--${permission}-host`, host],
    ['--operation', operation.replaceAll('-', ''), '--resource-pattern-type', patternType],
    resources[resourceType] ?? [`--${resourceType}`, resourceName],
  ]
  return `trimaran script kafka-acls ${args.flat().map(printableShellQuote).join(' ')}`
}

const deleteAcl = action({
  input: deleteFields,
  permissions: altersCluster,
  async preview(context, input) {
    const acl = buildAcl(input, input.operation)
    const before = await fetchAcls(context.client)
    const after = before.filter(each => aclKey(each) !== aclKey(acl))
    if (after.length === before.length)
      throw new HttpError(404, `There is no ACL "${aclText(acl)}".`)
    return {
      sentences: [`Deletes the ACL "${aclText(acl)}".`],
      warnings: [
        ...(await sideEffectWarnings(context, before, after, toAclResource(input))),
        ...(input.permission === 'deny'
          ? ['The denied operation will be permitted wherever another ACL allows it.']
          : []),
      ],
      command: deleteCommand(context, input),
    }
  },
  async run({ client }, input) {
    const deleted = await deleteAcls(client, [buildAcl(input, input.operation)])
    return { sentence: `Deleted ${pluralize(deleted.length, 'ACL')}.` }
  },
})

const describesCluster = (): readonly Permission[] => [['describe', 'cluster']]

function filterAcls(all: readonly Acl[], search: string): readonly Acl[] {
  if (search === '') return all
  const matches = tableFilter(search)
  return all.filter(acl =>
    matches(
      [aclText(acl)],
      [
        aclJson(acl).patternType,
        acl.principal === 'User:*' ? 'all users' : null,
        acl.host === '*' ? 'any' : null,
        mistakeLabel(describeStoredAclMistake(acl, wording)),
      ],
    ),
  )
}

const acls = get({
  /** With `topic` or `user`, lists only the ACLs that apply to it, including the wildcards. */
  input: {
    search: optional(text({ mayBeEmpty: true }), ''),
    topic: optional(text()),
    user: optional(text()),
    ...paging,
  },
  permissions: describesCluster,
  async handle({ client, denialReason }, { search, topic, user, ...page }) {
    const isEnabled = await hasAuthorizer(client)
    const filter =
      topic === undefined
        ? {}
        : {
            resourceType: resourceTypes.topic,
            resourceName: topic,
            patternType: patternTypes.match,
          }
    const found = isEnabled ? await describeAcls(client, [filter]) : []
    const principals = user === undefined ? null : [toUserPrincipal(user), 'User:*']
    const applicable = found.filter(acl => principals?.includes(acl.principal) ?? true)
    const matching = filterAcls(applicable, search)
    const { rows, ...position } = paginate(matching, page)
    return {
      rows: rows.map(acl => aclJson(acl) as Input<typeof deleteFields>),
      ...position,
      /**
       * For each row, why it is unlikely to match, or null. It is not a field of the row, because a
       * row is the input of `delete-acl`.
       */
      mistakes: rows.map(acl => describeStoredAclMistake(acl, wording)),
      isEnabled,
      /** The reason why the user may not make changes, or null. */
      whyNot: await denialReason([['alter', 'cluster']]),
      atMs: Date.now(),
    }
  },
})

/**
 * Evaluates permissions locally with the brokers' authorizer code, using the ACLs and settings that
 * a broker reports.
 */
const check = get({
  input: {
    principal: text(),
    resourceType: oneOf(...cliResourceTypes),
    resourceName: optional(text()),
    host: optional(text()),
  },
  permissions: describesCluster,
  async handle(context, { host = '', ...input }) {
    if (host !== '' && isIP(host) === 0)
      throw new HttpError(400, 'The host must be a single IP address.')
    const resource = toAclResource({ ...input, patternType: 'literal' })
    const principal = toUserPrincipal(input.principal)
    const applicableAcls = await fetchAcls(context.client, {
      ...resource,
      patternType: patternTypes.match,
    })
    const settings = await describeAuthorizer(context.client)
    const authorizer = new Authorizer(applicableAcls, settings)
    const operations = operationsByResourceType[resource.resourceType] ?? []
    return {
      principal,
      rows: operations.map(operation => {
        const decision = authorizer.decide({ ...resource, principal, host, operation })
        const { isAllowed } = decision
        return { operation: formatOperation(operation), isAllowed, reason: decisionText(decision) }
      }),
      warnings: [
        ...(await similarAclNameWarnings(context, principal, resource)),
        settings.isHidden &&
          'You cannot read super.users and allow.everyone.if.no.acl.found on this node, so only ACLs were evaluated.',
        host === '' &&
          applicableAcls.some(acl => acl.host !== '*') &&
          'Some ACLs apply only to a specific host. Enter a host to include them.',
        !settings.enforcesSubnets &&
          applicableAcls.some(hasValidSubnet) &&
          'The ACLs with subnets are not enforced. Review them with: trimaran acls enforce-subnets',
      ].filter(each => each !== false),
      command: equivalentCommand(
        context,
        'acls check',
        [input.principal, operations.map(formatOperation).join()],
        {
          [input.resourceType]: input.resourceType === 'cluster' || resource.resourceName,
          host: host || undefined,
        },
      ),
    }
  },
})

export const aclRoutes = {
  acls,
  'acls/check': check,
  'actions/create-acl': createAcl,
  'actions/delete-acl': deleteAcl,
}
