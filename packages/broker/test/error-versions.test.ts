import { expect, test } from 'vitest'
import { runToCompletion, zeroUuid } from '@trimaran/common'
import {
  apis,
  codecsOf,
  errorCodes,
  inVersions,
  serverCodecOf,
  versionRange,
  Writer,
} from '@trimaran/protocol'
import { errorTranslator } from '../src/dispatch/error-versions.ts'

const samples = { string: 'a', uuid: zeroUuid, bytes: Buffer.of(1), records: Buffer.of(1) }

/** Builds a frozen response that has `code` in every error field of the version. */
function failed(wire, version: number, code: number): unknown {
  if (typeof wire === 'string') return samples[wire] ?? errorCodes.UNKNOWN_TOPIC_ID
  if (wire.array)
    return Object.freeze([0, code].map(each => failed(wire.array.wire, version, each)))
  const fields = Object.entries(wire.struct)
    .filter(([, { facts }]) => inVersions(facts.since ?? '0+', version))
    .map(([name, field]) => {
      const isCode = field.wire === 'int16' && /error/i.test(name)
      return [name, isCode ? code : failed(field.wire, version, code)]
    })
  return Object.freeze(Object.fromEntries(fields))
}

const response = (name: string, version: number, error: string) =>
  failed({ struct: apis[name].response }, version, errorCodes[error])

function translated(name: string, version: number, error: string) {
  const [api, writer] = [apis[name], new Writer()]
  const body = response(name, version, error)
  runToCompletion(
    serverCodecOf(api, version).encodeResponse(writer, body, errorTranslator(api, version)),
  )
  return writer.finishAsBytes()
}

function untranslated(name: string, version: number, error: string) {
  const writer = new Writer()
  codecsOf(apis[name])
    .response(version)
    .encode(writer, response(name, version, error))
  return writer.finishAsBytes()
}

const unknownTopic = ['UNKNOWN_TOPIC_ID', 'UNKNOWN_TOPIC_OR_PARTITION']

test.each([
  ['produce', 13, ...unknownTopic],
  ['fetch', 13, ...unknownTopic],
  ['offsetCommit', 10, ...unknownTopic],
  ['deleteTopics', 6, ...unknownTopic],
  ['listOffsets', Infinity, ...unknownTopic],
  ['deleteRecords', Infinity, ...unknownTopic],
  ['offsetForLeaderEpoch', Infinity, ...unknownTopic],
  ['shareFetch', 0, ...unknownTopic],
  ['produce', 4, 'KAFKA_STORAGE_ERROR', 'NOT_LEADER_OR_FOLLOWER'],
  ['fetch', 6, 'KAFKA_STORAGE_ERROR', 'NOT_LEADER_OR_FOLLOWER'],
  ['listOffsets', 5, 'OFFSET_NOT_AVAILABLE', 'LEADER_NOT_AVAILABLE'],
  ['metadata', 6, 'LISTENER_NOT_FOUND', 'LEADER_NOT_AVAILABLE'],
  ['addPartitionsToTxn', 2, 'PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'],
])('%s below version %d replaces %s with %s', (name, firstVersion, error, replacement) => {
  const { min, max } = versionRange(apis[name].versions)
  for (let version = min; version <= max; version++) {
    expect(translated(name, version, error)).toEqual(
      untranslated(name, version, version < firstVersion ? replacement : error),
    )
  }
})

test('a response without errors is unchanged, in any version of any API', () => {
  for (const [name, api] of Object.entries(apis)) {
    const { min, max } = versionRange(api.versions)
    for (let version = min; version <= max; version++) {
      expect(translated(name, version, 'NONE')).toEqual(untranslated(name, version, 'NONE'))
    }
  }
})
