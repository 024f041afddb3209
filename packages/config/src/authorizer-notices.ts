import { authorizerSettingsOf, standardAuthorizer } from '@trimaran/broker'
import { anonymous } from '@trimaran/common'
import type { ConfigNotice } from './notices.ts'

const everyoneKey = 'allow.everyone.if.no.acl.found'

const warning = (phrase: string, fields: ConfigNotice['fields']): ConfigNotice => ({
  level: 'warn',
  phrase,
  fields,
})

/** Warns of settings that protect less, or more, than they seem to. Throws BAD_CONFIG for those that cannot be used. */
export function authorizerNotices(given: ReadonlyMap<string, string>): ConfigNotice[] {
  const settings = authorizerSettingsOf(given)
  if (settings === null) {
    const keys = ['super.users', everyoneKey].filter(key => (given.get(key) ?? '') !== '')
    if (keys.length === 0) return []
    const advice = `set authorizer.class.name=${standardAuthorizer}`
    return [warning('there is no authorizer, so everybody may do everything', { keys, advice })]
  }
  const { superUsers, allowsIfNoAclFound } = settings
  const notices = [...superUsers].flatMap(superUserNotices)
  const className = given.get('authorizer.class.name')?.trim()
  if (className !== standardAuthorizer) {
    const fields = { given: className, used: standardAuthorizer }
    notices.push({ level: 'info', phrase: 'authorizer of an older Kafka replaced', fields })
  }
  const everyone = given.get(everyoneKey)?.trim() ?? ''
  if (!/^(?:true|false|)$/i.test(everyone)) {
    notices.push(warning('configuration value taken as false', { key: everyoneKey }))
  }
  if (allowsIfNoAclFound) {
    const advice = 'give the cluster an ACL, or anybody may change all ACLs'
    notices.push(
      warning('a resource without ACLs is open to everybody', { key: everyoneKey, advice }),
    )
  } else if (superUsers.size === 0) {
    const advice = 'name an administrator: super.users=User:admin'
    notices.push(warning('there is no super user who could create the first ACL', { advice }))
  }
  return notices
}

function superUserNotices(principal: string): ConfigNotice[] {
  const fields = { key: 'super.users', principal }
  if (principal === anonymous) {
    const phrase = 'a client that neither logs in nor shows a certificate may do everything'
    return [
      warning(phrase, { ...fields, advice: 'name the administrators and the nodes in its place' }),
    ]
  }
  const advice =
    principal === 'User:*'
      ? 'name each user: there are no wildcards'
      : /,\s*User:/.test(principal)
        ? 'separate users by semicolons'
        : principal.startsWith('User:')
          ? null
          : 'write it as User:NAME'
  return advice === null ? [] : [warning('super user matches nobody', { ...fields, advice })]
}
