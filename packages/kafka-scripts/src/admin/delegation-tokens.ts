import { requireSuccess, ResponseError } from '@trimaran/admin/client'
import type { ClusterClient } from '@trimaran/client'
import { printable } from '@trimaran/common/printable'
import { CliError, UsageError } from '@trimaran/common/tool'
import { apis, errorCodes, type IncomingResponseOf } from '@trimaran/protocol'
import { printLine } from '@trimaran/terminal/output'
import { clusterOptions, withCluster } from '../cluster.ts'
import { exceptionText } from '../errors.ts'
import { flag, repeatable, single, printNotice, type ScriptOptions } from '../options.ts'
import type { Script } from '../script.ts'
import { formatRow } from './columns.ts'
import { parsePrincipals } from './principals.ts'

export const delegationTokens: Script = {
  purpose: 'Creates, renews, expires and describes delegation tokens.',
  actions: {
    create: {
      required: ['max-life-time-period'],
      optional: ['owner-principal', 'renewer-principal'],
    },
    renew: { required: ['hmac', 'renew-time-period'] },
    expire: { required: ['hmac', 'expiry-time-period'], ignored: ['renewer-principal'] },
    describe: { optional: ['owner-principal'], ignored: ['renewer-principal'] },
  },
  options: {
    ...clusterOptions,
    create: flag('Create a token.'),
    renew: flag('Renew a token.'),
    expire: flag('Expire a token.'),
    describe: flag('Show the tokens that this user may see.'),
    'owner-principal': repeatable(
      'The token owner, such as User:alice (default: the current user).',
    ),
    'renewer-principal': repeatable('Another principal that may renew the token.'),
    'max-life-time-period': single(
      'The maximum lifetime in milliseconds; -1 for the broker default.',
    ),
    'renew-time-period': single(
      'The new expiry in milliseconds from now; -1 for the broker default.',
    ),
    'expiry-time-period': single('The expiry in milliseconds from now; -1 to expire immediately.'),
    hmac: single('The HMAC of the token, in base64.'),
  },
  run: async (options, context) => {
    const [, action = describe] =
      Object.entries({ create, renew, expire }).find(([name]) => options.has(name)) ?? []
    try {
      await withCluster(options, context, client => action(client, options))
    } catch (error) {
      if (!(error instanceof ResponseError)) throw error
      const { errorCode } = error.status
      const isUnavailable =
        errorCode === errorCodes.DELEGATION_TOKEN_AUTH_DISABLED ||
        (errorCode === errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED &&
          !options.has('command-config'))
      if (!isUnavailable) throw new CliError(exceptionText(error))
      const text = `${exceptionText(error)} Tokens require delegation.token.secret.key on the brokers, and credentials in --command-config.`
      if (action !== describe) throw new CliError(text)
      printNotice(text)
    }
  },
}

type Token = IncomingResponseOf<typeof apis.describeDelegationToken>['tokens'][number]

function toWirePrincipal(principal: string): Token['renewers'][number] {
  const index = principal.indexOf(':')
  return { principalType: principal.slice(0, index), principalName: principal.slice(index + 1) }
}

const listText = (items: readonly string[]): string => printable(`[${items.join(', ')}]`)

/** Returns `2026-01-31T10:00` in local time, as Kafka's tool does. */
function minuteText(timestampMs: number): string {
  const offsetMs = new Date(timestampMs).getTimezoneOffset() * 60_000
  return new Date(timestampMs - offsetMs).toJSON()?.slice(0, -8) ?? 'never'
}

function printTokens(tokens: readonly Token[]): void {
  const head = 'TOKENID HMAC OWNER REQUESTER RENEWERS ISSUEDATE EXPIRYDATE MAXDATE'.split(' ')
  const rows = tokens.map(token => [
    token.tokenId,
    Buffer.from(token.hmac).toString('base64'),
    `${token.principalType}:${token.principalName}`,
    `${token.tokenRequesterPrincipalType}:${token.tokenRequesterPrincipalName}`,
    listText(token.renewers.map(each => `${each.principalType}:${each.principalName}`)),
    ...[token.issueTimestamp, token.expiryTimestamp, token.maxTimestamp].map(minuteText),
  ])
  for (const row of [head, ...rows])
    printLine(`\n${formatRow([15, 30, 15, 15, 25, 15, 15, 15], row)}`)
}

async function create(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const renewers = parsePrincipals(options, 'renewer-principal')
  const [owner, other] = parsePrincipals(options, 'owner-principal').map(toWirePrincipal)
  if (other !== undefined)
    printNotice('A token can have only one owner; using the first --owner-principal.')
  const maxLifetimeMs = options.wholeNumber('max-life-time-period') ?? -1
  printLine(
    `Calling create token operation with renewers :${listText(renewers)} , max-life-time-period :${maxLifetimeMs}`,
  )
  const request = {
    ownerPrincipalType: owner?.principalType ?? '',
    ownerPrincipalName: owner?.principalName ?? '',
    renewers: renewers.map(toWirePrincipal),
    maxLifetimeMs,
  }
  const created = await client.request(apis.createDelegationToken, request)
  requireSuccess(created)
  printLine(`Created delegation token with tokenId : ${printable(created.tokenId)}`)
  const times = {
    issueTimestamp: created.issueTimestampMs,
    expiryTimestamp: created.expiryTimestampMs,
    maxTimestamp: created.maxTimestampMs,
  }
  printTokens([{ ...created, ...times, renewers: request.renewers }])
}

function parseHmac(options: ScriptOptions): Uint8Array {
  const text = options.require('hmac')
  if (/^[A-Za-z0-9+/]+={0,2}$/.test(text)) return Buffer.from(text, 'base64')
  throw new UsageError('--hmac is not base64. Use the value in the HMAC column of --describe.')
}

async function renew(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const renewPeriodMs = options.wholeNumber('renew-time-period') ?? -1
  const request = { hmac: parseHmac(options), renewPeriodMs }
  printLine(
    `Calling renew token operation with hmac :${options.require('hmac')} , renew-time-period :${renewPeriodMs}`,
  )
  const response = await client.request(apis.renewDelegationToken, request)
  requireSuccess(response)
  printLine(
    `Completed renew operation. New expiry date : ${minuteText(response.expiryTimestampMs)}`,
  )
}

async function expire(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const expiryTimePeriodMs = options.wholeNumber('expiry-time-period') ?? -1
  const request = { hmac: parseHmac(options), expiryTimePeriodMs }
  printLine(
    `Calling expire token operation with hmac :${options.require('hmac')} , expire-time-period :${expiryTimePeriodMs}`,
  )
  const response = await client.request(apis.expireDelegationToken, request)
  requireSuccess(response)
  printLine(
    `Completed expire operation. New expiry date : ${minuteText(response.expiryTimestampMs)}`,
  )
}

async function describe(client: ClusterClient, options: ScriptOptions): Promise<void> {
  const owners = parsePrincipals(options, 'owner-principal')
  const ownersText = owners.length === 0 ? 'current user.' : `owners: ${listText(owners)}`
  printLine(`Calling describe token operation for ${ownersText}`)
  const request = { owners: owners.length === 0 ? null : owners.map(toWirePrincipal) }
  const response = await client.request(apis.describeDelegationToken, request)
  requireSuccess(response)
  process.stdout.write(`Total number of tokens : ${response.tokens.length}`)
  printTokens(response.tokens)
}
