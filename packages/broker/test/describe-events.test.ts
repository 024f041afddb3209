import { parseLines } from '@trimaran/journal/file-format'
import { expect, test } from 'vitest'
import { unrestricted } from '../src/access/caller.ts'
import { describeEvents } from '../src/api/32000-describe-events.ts'

const events = [150, 2000].map((durationMs, index) => ({
  v: 1,
  id: `1.1.${index}`,
  time: index,
  node: 1,
  kind: 'node.stalled',
  about: { nodes: [1] },
  cause: null,
  certainty: 'known',
  by: null,
  facts: { durationMs },
  cost: {},
}))

test.each([
  ['trimaran', '0.6.0', [2000]],
  ['trimaran', '0.7.0', [150, 2000]],
  ['trimaran', '0.10.0', [150, 2000]],
  ['other', '0.1.0', [150, 2000]],
])('%s %s gets the stalls of %j ms', async (name, version, durations) => {
  const response = await describeEvents.handle(
    { stream: 'node', sinceMs: 0, untilMs: 10, cursor: null },
    {
      caller: unrestricted,
      connection: { clientSoftware: { name, version } },
      readEvents: async () => ({ events, cursor: null }),
    },
  )
  const received = parseLines(new TextDecoder().decode(response.events))
  expect(received.map(({ facts }) => facts.durationMs)).toEqual(durations)
})
