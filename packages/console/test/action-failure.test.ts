import { ConnectionError, UnsupportedApiError } from '@trimaran/client/errors'
import { expect, test } from 'vitest'
import { explainActionFailure } from '../src/action-failure.ts'
import { HttpError } from '../src/http-error.ts'

/** A context in which every lookup of the cluster's state fails. */
const failingContext = (error: Error) =>
  new Proxy(
    {},
    {
      get: () => {
        throw error
      },
    },
  )

test('an API that the cluster lacks is not reported as an outage', async () => {
  const error = new UnsupportedApiError('broker:9092 does not support AlterClientQuotas')
  expect(await explainActionFailure(failingContext(error), error, true)).toBe(error)
})

test('an unknown outcome is reported even if its cause cannot be looked up', async () => {
  const context = failingContext(new HttpError(401, 'The session has ended.'))
  expect(await explainActionFailure(context, new ConnectionError('timeout'), true)).toMatchObject({
    status: 503,
    message: expect.stringMatching(/^The outcome is unknown.*The session has ended/),
  })
})
