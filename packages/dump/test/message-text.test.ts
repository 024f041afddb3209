import { expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import {
  codecOf,
  groupMetadataValue,
  ProtocolError,
  Reader,
  versionRange,
  Writer,
  type Message,
} from '@trimaran/protocol'
import { formatMessage, quoted } from '../src/message-text.ts'
import { groupMessages } from '../src/messages/group-messages.ts'
import { metadataMessages } from '../src/messages/metadata-messages.ts'
import { shareMessages } from '../src/messages/share-messages.ts'
import { transactionMessages } from '../src/messages/transaction-messages.ts'

const definitions: readonly Message[] = [
  ...metadataMessages.values(),
  ...[groupMessages, shareMessages, transactionMessages].flatMap(messages =>
    [...messages.values()].flatMap(({ key, value }) => [key, value]),
  ),
]

test('whatever the bytes are, a message is JSON or a ProtocolError', () => {
  const random = new Prng(11)
  let readCount = 0
  for (const definition of definitions) {
    const { min, max } = versionRange(definition.versions)
    for (let round = 0; round < 60; round++) {
      const bytes = random
        .bytes(random.between(0, 80))
        .map(byte => (random.chance(2, 3) ? 0 : byte))
      try {
        JSON.parse(formatMessage(definition, random.between(min, max), new Reader(bytes)))
        readCount++
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error
      }
    }
  }
  expect(readCount).toBeGreaterThan(1000)
})

test('the JSON matches the encoded message', () => {
  const random = new Prng(12)
  const word = (): string => Buffer.from(random.bytes(random.between(0, 5))).toString('latin1')
  for (let round = 0; round < 200; round++) {
    const value = {
      protocolType: word(),
      generation: random.between(-5, 5),
      protocol: random.chance(1, 2) ? word() : null,
      leader: word(),
      currentStateTimestamp: random.between(0, 2 ** 31),
      members: [],
    }
    const version = random.between(2, 4)
    const writer = new Writer()
    codecOf(groupMetadataValue, version).encode(writer, value)
    const text = formatMessage(groupMetadataValue, version, new Reader(writer.finishAsBytes()))
    expect(JSON.parse(text)).toEqual(value)
  }
})

test('control characters are escaped in uppercase hex, and a backslash is preserved', () => {
  expect(quoted('\u001f\n"\\u001f€')).toBe(String.raw`"\u001F\n\"\\u001f€"`)
})
