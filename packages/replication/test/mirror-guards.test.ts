import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { Markers } from '../src/leader/markers.ts'
import { healthWarnings } from '../src/repair/health-warnings.ts'

test.for([false, true])('the advice for corruption everywhere, if migrating is %s', isMigrating => {
  const health = { kind: 'corrupt', hasNoIntactCopy: true }
  const [warning] = healthWarnings(1, [{ name: 't-0', health, deferral: 'lastCopy', isMigrating }])
  expect(warning.includes('elect --type unclean')).toBe(!isMigrating)
  expect(warning).toContain('from a backup')
})

test.for([
  ['mirroring', errorCodes.NONE],
  ['unconfirmed', errorCodes.NOT_LEADER_OR_FOLLOWER],
])(
  'a marker for a topic that is %s is not appended, and returns %i',
  async ([state, errorCode]) => {
    const markers = new Markers({
      table: { image: { topicsById: new Map([['id', { mirror: { state } }]]) } },
      lease: { whenValid: async () => true },
      clock: { monotonicMs: () => 0 },
    })
    expect(await markers.append('id', 0, {})).toEqual({ errorCode, offset: -1 })
  },
)
