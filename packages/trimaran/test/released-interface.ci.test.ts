/** The commands, flags, routes and configuration keys of release 0.1.0 keep working. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadConfig } from '@trimaran/config/server-config'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { buildProgram } from '../../cli/src/program.ts'
import { trimaran } from '@trimaran/test-support/cli/local-cli'
import { released } from './support/released.ts'

const port = await allocatePorts()

/** Returns a flag in each of its spellings, with each of its values. */
function spellings(flag: string): string[][] {
  const [names = '', values] = flag.replace('!', '').split('=')
  return names
    .split(',')
    .flatMap(name => values?.split('|').map(value => [name, value]) ?? [[name]])
}

test.each(Object.entries(released.verbs))('%s accepts its flags and has help', (usage, text) => {
  const words = usage.split(' ').filter(word => /^\w/.test(word))
  const program = buildProgram()
  const command = words.reduce(
    (parent, word) => parent.commands.find(each => each.name() === word)!,
    program,
  )
  // Replace the command's action, so that the command line is only parsed.
  let runs = 0
  command.action(() => void runs++)
  const flags = text.split(' ')
  const required = flags.filter(flag => flag.endsWith('!')).flatMap(flag => spellings(flag)[0]!)
  const filled = (line: string) =>
    line
      .replaceAll(/\S+\.\.\.\S/g, '1 2')
      .replaceAll(/[<[]\S+/g, '1')
      .split(' ')
  const lines = [
    filled(usage.replaceAll(/ \[\S+/g, '')),
    ...flags.flatMap(spellings).map(flag => [...filled(usage), ...flag]),
  ]
  for (const line of lines) program.parse([...line, ...required], { from: 'user' })
  expect(runs).toBe(lines.length)
  let help = ''
  command.configureOutput({ writeOut: part => (help += part) }).outputHelp()
  expect(help).toContain(`trimaran ${words.join(' ')}`)
})

test('a node knows every key of 0.1.0', () => {
  // An empty value stands for the default, except with these keys.
  const values: Record<string, string> = {
    port: '9092',
    'advertised.port': '9092',
    'log.dir': 'data',
    'log.dirs': 'data',
    'log.level': 'info',
    'process.roles': 'broker,controller',
    'test.faults': 'false',
  }
  const isUnknown = (key: string): boolean =>
    loadConfig({ overrides: { [key]: values[key] ?? '' } }).notices.some(({ message }) =>
      message.includes('unknown'),
    )
  expect([...released.nodeKeys.split(' '), 'no.such.key'].filter(isUnknown)).toEqual([
    'no.such.key',
  ])
})

describe('a running node', () => {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-released-'))
  const run = (line: string) => trimaran(...line.split(' '))
  const request = (method: string, path: string) =>
    fetch(`http://127.0.0.1:${port + 2000}${path}`, { method })
  beforeAll(async () => {
    const up = await run(`cluster up -d -n 1 -p ${port} -o test.faults=true --dir ${directory}`)
    if (up.code !== 0) throw new Error(up.stderr)
  })
  afterAll(async () => {
    await run(`cluster down --dir ${directory}`)
    rmSync(directory, { recursive: true, force: true })
  })

  test('has every topic key of 0.1.0', async () => {
    await run(`topics create orders -b 127.0.0.1:${port}`)
    const { stdout } = await run(`configs describe topic orders --all --json -b 127.0.0.1:${port}`)
    expect(released.topicKeys.split(' ').filter(key => !stdout.includes(`"${key}"`))).toEqual([])
  })

  test.each([
    ['GET', '/healthz', 'ok'],
    ['HEAD', '/healthz', ''],
    ['GET', '/metrics', '# TYPE'],
    ['GET', '/status', '"nodeId":1'],
    ['GET', '/profile?seconds=1', '"samples"'],
    ['POST', '/faults/slow-disk?ms=1', 'done'],
    ['POST', '/faults/full-disk', 'done'],
    ['POST', '/faults/repaired-disk', 'done'],
  ])('serves %s %s', async (method, path, text) => {
    const response = await request(method, path)
    expect([response.status, await response.text()]).toEqual([200, expect.stringContaining(text)])
  })

  test('dies on POST /faults/power-cut', async () => {
    await expect(request('POST', '/faults/power-cut')).rejects.toThrow('fetch failed')
  })
})
