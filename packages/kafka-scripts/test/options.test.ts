import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  flag,
  hosts,
  repeatable,
  single,
  optional,
  parseOptions,
  type ScriptOptions,
} from '../src/options.ts'

const table = {
  list: flag('List.'),
  topic: single('The topic.'),
  'topic-id': single('Its id.'),
  config: { ...repeatable('A setting.'), shortName: 'f' },
  'broker-list': hosts('The brokers.'),
  'compression-codec': optional('The codec.'),
  time: single('The time.'),
}

const parse = (line: string): ScriptOptions =>
  parseOptions(table, line === '' ? [] : line.split(' '))

describe('options of scripts', () => {
  test.each([
    '--topic orders --list',
    '-topic orders -list',
    '--topic=orders --li',
    '--list=true --topic orders --list',
  ])('are read in every spelling: %s', line => {
    const options = parse(line)
    expect(options.value('topic')).toBe('orders')
    expect(options.has('list')).toBe(true)
    expect(options.has('config')).toBe(false)
  })

  test('have values with dashes, equals signs and commas in them', () => {
    const options = parse('--time -1 --config a=b=c -f x=1,2 --broker-list a:1, b:2, c:3 rest')
    expect(options.wholeNumber('time')).toBe(-1)
    expect(options.all('config')).toEqual(['a=b=c', 'x=1,2'])
    expect(options.value('broker-list')).toBe('a:1,b:2,c:3')
    expect(options.positionals).toEqual(['rest'])
  })

  test('may omit their value where Kafka allows it', () => {
    expect(parse('--compression-codec --list').all('compression-codec')).toEqual([])
    expect(parse('--compression-codec lz4').value('compression-codec')).toBe('lz4')
  })

  test.each([
    ['--bogus', 'bogus is not a recognized option'],
    ['--topic', 'Option topic requires an argument'],
    ['--topic --list', 'Option topic requires an argument'],
    ['--t x', '--t is ambiguous: it may be --topic, --topic-id, --time'],
  ])('are rejected with a clear message: %s', (line, words) => {
    expect(() => parse(line)).toThrow(words)
  })

  test('round-trip with any values', async () => {
    const value = fc.string().filter(text => !/^--?[A-Za-z]/.test(text))
    await fc.assert(
      fc.property(value, fc.array(value), fc.boolean(), (topic, configs, isAttached) => {
        const args = [
          ...(isAttached ? [`--topic=${topic}`] : ['--topic', topic]),
          ...configs.flatMap(config => ['--config', config]),
        ]
        const options = parseOptions(table, args)
        expect(options.value('topic')).toBe(topic)
        expect(options.all('config')).toEqual(configs)
        expect(options.positionals).toEqual([])
      }),
      { seed: 20 },
    )
  })
})
