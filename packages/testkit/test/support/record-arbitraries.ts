/** Generates records together with their bytes, without using the encoder under test. */
import * as fc from 'fast-check'

const numeral = fc.oneof(
  fc.integer().map(String),
  fc.bigInt(-(2n ** 63n), 2n ** 64n).map(String),
  fc.stringMatching(/^-?[1-9]\d{0,20}\.\d{1,30}$/),
)
const text = fc.oneof(fc.string(), fc.string({ unit: 'binary' }))

/** Two JSON texts that differ only in the last digit of a number. */
const jsonTexts = fc
  .tuple(numeral, text, fc.jsonValue({ maxDepth: 2 }), fc.boolean())
  .map(([id, note, extra, isArray]) =>
    [id, id.slice(0, -1) + (Number(id.at(-1)) ^ 1)].map(digits => {
      const object = `{"id":${digits},"note":${JSON.stringify(note)},"x":${JSON.stringify(extra)}}`
      return isArray ? `[${object}]` : object
    }),
  )

/** `content` is for the library, and `json` is a member of a request body. */
const ofText = (content: string | null) => ({
  content,
  bytes: content === null ? null : Buffer.from(content),
  json: (name: string) => `"${name}":${JSON.stringify(content)}`,
})
const ofBytes = (bytes: Buffer) => ({
  content: Uint8Array.from(bytes),
  bytes,
  json: (name: string) => `"${name}Base64":"${bytes.toString('base64')}"`,
})
const ofObject = (source: string) => ({
  content: JSON.parse(source, (_name, value, at) => {
    if (typeof value !== 'number' || String(value) === at.source) return value
    return /^-?[1-9]\d*$/.test(at.source) ? BigInt(at.source) : JSON.rawJSON(at.source)
  }),
  bytes: Buffer.from(source),
  json: (name: string) => `"${name}":${source}`,
})

/** Two different contents that a lossy encoding would confuse. */
const contentPair = fc
  .oneof(
    jsonTexts.map(pair => pair.map(ofText)),
    jsonTexts.map(pair => pair.map(ofObject)),
    jsonTexts.map(pair => pair.map(source => ofBytes(Buffer.from(source)))),
    text.map(each => [each, `\uFEFF${each}`].map(ofText)),
    // Both endings are decoded as U+FFFD.
    fc.uint8Array().map(head => [0xfe, 0xff].map(last => ofBytes(Buffer.of(...head, last)))),
    // The schema registry's framing of a small Avro value is valid UTF-8.
    fc.nat(126).map(id => [id, id + 1].map(last => ofBytes(Buffer.of(0, 0, 0, 0, 1, last)))),
    fc.constantFrom(
      [ofText(null), ofText('')],
      [ofText(null), ofText('null')],
      [ofText(null), ofBytes(Buffer.of())],
      [ofText(null), ofObject('{}')],
      [ofText('\uFFFD'), ofBytes(Buffer.of(0xff))],
      ['{"id":1}', '{"id":1,"x":2}'].map(ofText),
      ['{}', '[]'].map(ofObject),
      ['{"id":1}', '{"id":"1"}'].map(ofObject),
      ['{"a":{}}', '{"a":null}'].map(ofObject),
      ['[{"a":{}}]', '[{}]'].map(ofObject),
      ['[1e400]', '[2e400]'].map(ofObject),
      ['{"__proto__":1}', '{"__proto__":2}'].map(ofObject),
    ),
  )
  .chain(pair => fc.constantFrom(pair, pair.toReversed()))

function recordOf([key, value, ...headers], names: readonly string[]) {
  const list = (form: string) => headers.map((each, at) => ({ key: names[at], value: each[form] }))
  const jsonHeaders = headers.map((each, at) => `{"key":"${names[at]}",${each.json('value')}}`)
  const byName = Object.fromEntries(list('content').map(each => [each.key, each.value]))
  return {
    seed: {
      key: key.content,
      value: value.content,
      ...(new Set(names).size < names.length
        ? { headerList: list('content') }
        : { headers: byName }),
    },
    json: `{${key.json('key')},${value.json('value')},"headerList":[${jsonHeaders.join()}]}`,
    bytes: { key: key.bytes, value: value.bytes, headers: list('bytes') },
  }
}

/** Two records that differ only in the key, the value or one header. */
export const recordPair = fc
  .tuple(
    fc.tuple(contentPair, contentPair, contentPair, contentPair),
    fc.constantFrom(['a', 'a'], ['a', 'b'], ['', '__proto__']),
    fc.nat(3),
  )
  .map(([pairs, names, changed]) => [
    recordOf(
      pairs.map(([first]) => first),
      names,
    ),
    recordOf(
      pairs.map((pair, at) => pair[at === changed ? 1 : 0]),
      names,
    ),
  ])
