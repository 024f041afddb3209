import { aclJson, aclText } from '@trimaran/admin/acl-text'

/** True if every word of `search` is in the ACL's text or in what the ACL table shows for it. */
export function aclMatchesSearch(acl: Parameters<typeof aclText>[0], search: string): boolean {
  const { patternType, principal, host } = aclJson(acl)
  const shown = [
    aclText(acl),
    patternType,
    principal === 'User:*' ? 'all users' : '',
    host === '*' ? 'any' : '',
  ]
  const text = shown.join(' ').toLowerCase()
  return search
    .toLowerCase()
    .split(/\s+/)
    .every(word => text.includes(word))
}
