import { userPrincipal } from '@trimaran/common'
import { decodeUtf8, utf8 } from './encodings.ts'
import { type Exchange, type Rejected, rejectedStep } from './mechanism.ts'

const invalid = (reason: string): Rejected => ({
  ...rejectedStep(reason),
  message: 'Authentication failed: Invalid username or password',
})

/** PLAIN (RFC 4616) has one message: `[authzid] NUL user NUL password`. */
export const plainExchange =
  (passwords: ReadonlyMap<string, string>): Exchange =>
  (message, { hashing }) => {
    const [authzid, user, password, extra] = decodeUtf8(message)?.split('\0', 4) ?? []
    if (!user || !password || extra !== undefined)
      return invalid('malformed PLAIN message: expected a user and a password')
    const expected = passwords.get(user)
    // Compare fixed-length hashes, and do the same work for unknown users, to avoid timing leaks.
    const hashText = (text: string): Uint8Array => hashing.hash('sha256', utf8(text))
    const matches = hashing.equal(hashText(password), hashText(expected ?? ''))
    if (expected === undefined) return invalid("the user is not in the listener's JAAS config")
    if (!matches) return invalid(`the password of ${user} is wrong`)
    if (authzid !== '' && authzid !== user)
      return invalid(`${user} requested the authorization id of another user`)
    return { kind: 'accepted', principal: userPrincipal(user), bytes: new Uint8Array() }
  }
