import { emptyImage, PersistentMap } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { withFeatureGate } from '../src/dispatch/feature-gate.ts'

const { NONE, UNSUPPORTED_VERSION } = errorCodes

function probe(
  api,
  { formatVersion = 2, off = [], rebalanceProtocols = ['consumer', 'streams'] },
  shape = errorCode => ({ errorCode }),
) {
  const featureLevels = PersistentMap.from(off.map(name => [name, 0]))
  const context = {
    nodeId: 1,
    config: { rebalanceProtocols },
    image: () => ({ ...emptyImage, formatVersion, featureLevels }),
  }
  const handler = {
    api,
    handle: () => shape(NONE),
    errorResponse: (_request, errorCode) => shape(errorCode),
  }
  return withFeatureGate(handler).handle({}, context)
}

const rejectedKeys = (situation): number[] =>
  Object.values(apis)
    .filter(api => probe(api, situation).errorCode === UNSUPPORTED_VERSION)
    .map(({ key }) => key)

const consumerKeys = [68, 69]
const streamsKeys = [88, 89]
const shareKeys = [76, 77, 78, 79, 90, 91, 92]

test('a disabled feature rejects its own APIs and no others', () => {
  expect(rejectedKeys({})).toEqual([])
  expect(rejectedKeys({ off: ['group.version'] })).toEqual(consumerKeys)
  expect(rejectedKeys({ rebalanceProtocols: ['streams'] })).toEqual(consumerKeys)
  expect(rejectedKeys({ rebalanceProtocols: ['consumer'] })).toEqual(streamsKeys)
  expect(rejectedKeys({ off: ['streams.version'] })).toEqual(streamsKeys)
  expect(rejectedKeys({ off: ['share.version'] })).toEqual(shareKeys)
  expect(rejectedKeys({ formatVersion: 1 })).toEqual(
    [...consumerKeys, ...shareKeys, ...streamsKeys].sort((a, b) => a - b),
  )
})

test('the error explains how to enable the feature, also for each described group', () => {
  expect(probe(apis.shareFetch, { formatVersion: 1 }).errorMessage).toContain('run this release')
  expect(
    probe(apis.shareGroupDescribe, { off: ['share.version'] }, errorCode => ({
      groups: [{ errorCode }],
    })),
  ).toEqual({
    groups: [
      {
        errorCode: UNSUPPORTED_VERSION,
        errorMessage: expect.stringContaining('--feature share.version=1'),
      },
    ],
  })
})
