import { explainNotReady } from '@trimaran/diagnostics/streams-problems'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { notReadyExplanation } from '../src/groups/not-ready.ts'

const group = { groupId: 'counter', state: 'NotReady', coordinatorId: 1, topology: {} }
const clientWith = request => ({ quickestBroker: async () => ({ versionOf: () => 2 }), request })

test('an error response to the search for a cause leaves the general explanation', async () => {
  const client = clientWith(async () => ({ errorCode: errorCodes.BROKER_NOT_AVAILABLE }))
  expect(await notReadyExplanation(client, group, [])).toEqual(
    explainNotReady({ groupId: 'counter', missingTopics: [] }, undefined),
  )
})

test('an unexpected exception is not hidden', async () => {
  const client = clientWith(() => Promise.reject(new TypeError('bug')))
  await expect(notReadyExplanation(client, group, [])).rejects.toThrow('bug')
})
