import { concatBytes, Prng, runToCompletion } from '@trimaran/common'
import { expect, test } from 'vitest'
import { apis, codecsOf, Reader, serverCodecOf, versionRange, Writer } from '../src/index.ts'
import { anyStruct } from './values.ts'

const unchanged = { errorCode: code => code, errorMessage: message => message }

function written(write: (writer: Writer) => unknown): Uint8Array {
  const writer = new Writer()
  write(writer)
  return writer.finishAsBytes()
}

test.each(Object.values(apis))('the server codecs of $name agree with the plain ones', api => {
  const { min, max } = versionRange(api.versions)
  for (const version of [min, max]) {
    const prng = new Prng(api.key * 100 + version)
    const server = serverCodecOf(api, version)
    const [request, response] = [codecsOf(api).request(version), codecsOf(api).response(version)]
    for (let round = 0; round < 5; round++) {
      const bytes = written(writer => request.encode(writer, anyStruct(prng, api.request, version)))
      const expected = request.decode(new Reader(bytes))
      const steps = server.decodeRequest(new Reader(bytes))
      const first = steps.next()
      expect(first.done ? first.value : runToCompletion(steps)).toEqual(expected)
      expect(server.decodeSmallRequest(new Reader(bytes))).toEqual(first.value)

      const body = anyStruct(prng, api.response, version)
      const encoded = written(writer => response.encode(writer, body))
      const sliced = written(out => runToCompletion(server.encodeResponse(out, body, unchanged)))
      expect(sliced).toEqual(encoded)
      const writer = new Writer()
      const small = server.encodeSmallResponse(writer, body, unchanged) && writer.finishAsBytes()
      const isOneStep = server.encodeResponse(new Writer(), body, unchanged).next().done
      expect(small).toEqual(isOneStep && encoded)
    }
  }
})

test.each([
  [63, true],
  [64, false],
])('a message with %i elements is small: %s', (count, isSmall) => {
  const server = serverCodecOf(apis.deleteGroups, 2)
  const groupsNames = Array.from({ length: count }, (_, index) => `group-${index}`)
  const { encode } = codecsOf(apis.deleteGroups).request(2)
  const bytes = written(writer => encode(writer, { groupsNames }))
  expect(server.decodeSmallRequest(new Reader(bytes))).toEqual(
    isSmall ? { groupsNames } : undefined,
  )
  const results = groupsNames.map(groupId => ({ groupId, errorCode: 0 }))
  expect(server.encodeSmallResponse(new Writer(), { results }, unchanged)).toBe(isSmall)
})

test('the frames of one writer stay intact, whatever is written or discarded after them', () => {
  const prng = new Prng(1)
  const writer = new Writer()
  const frames = []
  for (let round = 0; round < 2000; round++) {
    // Some values are passed by reference, and some frames span two buffers.
    const value = new Uint8Array(prng.between(0, 1100)).fill(round)
    writer.int32(0)
    writer.raw(value)
    writer.int8(round)
    if (prng.between(0, 3) === 0) writer.discard()
    else frames.push({ parts: writer.finishFrame(), sizeBytes: value.length + 1, round })
  }
  for (const { parts, sizeBytes, round } of frames) {
    const expected = Buffer.alloc(4 + sizeBytes, round & 0xff)
    expected.writeInt32BE(sizeBytes)
    expect(expected.equals(concatBytes(parts))).toBe(true)
  }
})
