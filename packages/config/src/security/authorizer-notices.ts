import { anonymousPrincipal } from '@trimaran/common'
import { parseAuthorizerSettings, standardAuthorizer } from '@trimaran/metadata'
import { badConfig, type ConfigNotice } from '../notices.ts'

const allowEveryoneKey = 'allow.everyone.if.no.acl.found'

const warning = (message: string, fields: ConfigNotice['fields']): ConfigNotice => ({
  level: 'warn',
  message,
  fields,
})

/**
 * Warns about authorizer settings that protect less, or more, than they appear to. Throws
 * BAD_CONFIG for invalid ones, and for a denial that nothing would enforce.
 */
export function authorizerNotices(properties: ReadonlyMap<string, string>): ConfigNotice[] {
  const settings = parseAuthorizerSettings(properties)
  if (settings === null) {
    const keys = ['super.users', allowEveryoneKey].filter(key => (properties.get(key) ?? '') !== '')
    if (keys.length === 0) return []
    const advice = `set authorizer.class.name=${standardAuthorizer}`
    if (properties.get(allowEveryoneKey)?.trim().toLowerCase() === 'false') {
      throw badConfig(
        `${allowEveryoneKey}=false would not be enforced, so all operations would be allowed, as ` +
          `with the value true; ${advice}`,
      )
    }
    return [warning('no authorizer is configured, so all operations are allowed', { keys, advice })]
  }
  const { superUsers, allowsIfNoAclFound } = settings
  const notices = [...superUsers].flatMap(superUserNotices)
  const className = properties.get('authorizer.class.name')?.trim()
  if (className !== standardAuthorizer) {
    const fields = { given: className, used: standardAuthorizer }
    notices.push({
      level: 'info',
      message: 'legacy authorizer class replaced with StandardAuthorizer',
      fields,
    })
  }
  const allowEveryoneText = properties.get(allowEveryoneKey)?.trim() ?? ''
  if (!/^(?:true|false|)$/i.test(allowEveryoneText)) {
    notices.push(warning('unrecognized boolean value treated as false', { key: allowEveryoneKey }))
  }
  if (allowsIfNoAclFound) {
    const advice = 'add an ACL for the cluster resource; otherwise any user can change all ACLs'
    notices.push(
      warning('resources without ACLs are accessible to all users', {
        key: allowEveryoneKey,
        advice,
      }),
    )
  } else if (superUsers.size === 0) {
    const advice = 'configure an administrator, such as super.users=User:admin'
    notices.push(
      warning('no super user is configured, so nobody can create the first ACL', { advice }),
    )
  }
  return notices
}

function superUserNotices(principal: string): ConfigNotice[] {
  const fields = { key: 'super.users', principal }
  if (principal === anonymousPrincipal) {
    const message = 'unauthenticated clients are super users and can perform all operations'
    return [
      warning(message, {
        ...fields,
        advice: 'list the principals of the administrators and the nodes instead',
      }),
    ]
  }
  const advice =
    principal === 'User:*'
      ? 'list each user; wildcards are not supported'
      : /,\s*User:/.test(principal)
        ? 'separate users with semicolons'
        : principal.startsWith('User:')
          ? null
          : 'write it as User:NAME'
  return advice === null
    ? []
    : [warning('super.users entry matches no principal', { ...fields, advice })]
}
