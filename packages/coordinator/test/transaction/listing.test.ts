import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { concurrentListingsMax } from '../../src/transaction/config.ts'
import { ongoing } from './transaction-world.ts'

test.each([
  [{}, ['t', 'other']],
  [{ stateFilters: ['Ongoing', 'Nonsense'] }, ['t']],
  [{ stateFilters: ['Nonsense'] }, []],
  [{ producerIdFilters: [101, 5] }, ['other']],
  [{ durationFilter: 999, producerIdFilters: [100] }, ['t']],
  [{ durationFilter: 1000, producerIdFilters: [100] }, []],
  [{ transactionalIdPattern: 't' }, ['t']],
  [{ transactionalIdPattern: '' }, ['t', 'other']],
])('the filter %j lists %j', async (filter, ids) => {
  const { world } = await ongoing()
  await world.init({ transactionalId: 'other' })
  await world.clock.run(1000)
  expect(
    (await world.sendList(filter)).transactionStates.map(each => each.transactionalId),
  ).toEqual(ids)
})

test('a costly pattern is matched over many event loop iterations, by a limited number of listings', async () => {
  const { world } = await ongoing()
  await world.init({ transactionalId: 'a'.repeat(10_000) })
  const listings = Array.from({ length: concurrentListingsMax }, () =>
    world.sendList({ transactionalIdPattern: '(a+)+b' }),
  )
  await Promise.resolve()
  expect((await world.sendList()).errorCode).toBe(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
  for (const listing of listings)
    expect(await world.wait(listing)).toMatchObject({
      errorCode: errorCodes.NONE,
      transactionStates: [],
    })
  expect((await world.sendList()).errorCode).toBe(errorCodes.NONE)
})
