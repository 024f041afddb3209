import { expect, test } from 'vitest'
import { Prng } from '@trimaran/common'
import { frameMessages, GatheredMessage, MessageReader } from '../src/grpc/message-framing.ts'

test('a message is prefixed with a zero flag and its length, as in gRPC', () => {
  const message = new GatheredMessage([Buffer.from('ab'), Buffer.from('c')])
  expect(frameMessages([message, new GatheredMessage([])]).toString('hex')).toBe(
    '00000000036162630000000000',
  )
})

test('messages round-trip wherever the stream is split', () => {
  for (let seed = 0; seed < 300; seed++) {
    const random = new Prng(seed)
    const sent = Array.from({ length: random.between(1, 6) }, () =>
      Buffer.from(random.bytes(random.between(0, seed % 2 === 0 ? 3 : 600))),
    )
    const framed = frameMessages(sent.map(message => new GatheredMessage([message])))
    const reader = new MessageReader(600)
    const received = []
    for (let at = 0, end = 0; at < framed.length; at = end) {
      end = at + random.between(1, seed % 3 === 0 ? 4 : 900)
      received.push(...reader.add(framed.subarray(at, end)))
    }
    const asText = messages => messages.map(message => message.toString('hex'))
    expect(asText(received), `seed ${seed}`).toEqual(asText(sent))
  }
})

test('an oversized or compressed message is rejected at its prefix', () => {
  const read = hex => new MessageReader(256).add(Buffer.from(hex, 'hex'))
  expect(read('0000000100')).toEqual([])
  expect(() => read('0000000101')).toThrow(
    'a message has 257 bytes, which exceeds the limit of 256',
  )
  expect(() => read('00ffffffff')).toThrow('a message has 4294967295 bytes')
  expect(() => read('01')).toThrow('compressed')
})
