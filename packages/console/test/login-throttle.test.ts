import { expect, test } from 'vitest'
import { LoginThrottle } from '../src/login-throttle.ts'

/** All attempts come through one proxy. A rejected attempt returns null. */
function behindProxy() {
  const throttle = new LoginThrottle()
  return (user: string, seconds = 0, forwardedFor = '') => {
    try {
      return throttle.startAttempt(user, { address: '192.0.2.1', forwardedFor }, seconds * 1000)
    } catch (error) {
      if (error.status !== 429) throw error
      return null
    }
  }
}
const range = (length: number) => Array.from({ length }, (_, index) => index)

test('a script with an outdated password backs off, and affects no other user or client', () => {
  const attempt = behindProxy()
  const allowed = range(3600).filter(second => attempt('shop', second))
  expect(allowed.slice(0, 12)).toEqual([0, 1, 2, 3, 4, 5, 7, 11, 19, 35, 65, 95])
  expect(attempt('shop', 3599)).toBeNull()
  expect(attempt('admin', 3599).delayMs).toBe(0)
  expect(attempt('shop', 3599, '192.0.2.9').delayMs).toBe(0)
})

test('a successful login resets the backoff, and uses up no limit', () => {
  const attempt = behindProxy()
  range(4).forEach(() => attempt('shop'))
  range(200).forEach(() => attempt('shop').succeeded())
  expect(range(9).filter(() => attempt('shop')?.delayMs === 0)).toHaveLength(5)
})

test('changing the forwarded address allows 30 guesses, then one per 10 s', () => {
  const attempt = behindProxy()
  const guessesAt = second => range(50).filter(n => attempt('admin', second, `${second} ${n}`))
  expect([0, 9, 10].map(second => guessesAt(second).length)).toEqual([30, 0, 1])
})

test('after 100 failures under any names, logins are delayed but never rejected', () => {
  const attempt = behindProxy()
  expect(
    range(300)
      .map(n => attempt(`user-${n}`).delayMs)
      .lastIndexOf(0),
  ).toBe(99)
  const valid = attempt('admin')
  valid.succeeded()
  expect([valid.delayMs, attempt('other').delayMs]).toEqual([1000, 1000])
  expect(attempt('admin', 10).delayMs).toBe(0)
})

test('failures are kept for 10,000 clients', () => {
  const attempt = behindProxy()
  range(5).forEach(() => attempt('first'))
  range(9999).forEach(n => attempt(`user-${n}`))
  expect(attempt('first')).toBeNull()
  attempt('one more')
  expect(attempt('first')).not.toBeNull()
})
