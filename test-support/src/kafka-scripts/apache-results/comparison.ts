import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, describe, expect, test, vi } from 'vitest'
import { scripts } from '../../../../packages/kafka-scripts/src/script-registry.ts'
import { scratchDirectory } from '../../cli/fixtures.ts'
import { kafkaScript } from '../kafka-script.ts'
import { parsed, verdictOf } from './command-lines.ts'
import { differences } from './differences.ts'
import { startSetting } from './setting.ts'
import { tools, type Tool } from './tools.ts'

/** Apache's verdicts, by `script | action | question`. */
const responses = new Map(
  readFileSync(join(import.meta.dirname, 'results.txt'), 'utf8')
    .split('\n')
    .filter(line => line.startsWith('kafka-'))
    .flatMap(line => {
      const [name, action, verdict, questions] = `${line} `.split(' | ')
      return (questions.match(/\S+/g) ?? []).map(each => [`${name} | ${action} | ${each}`, verdict])
    }),
)

/**
 * Declares tests that the fast or slow scripts accept and reject the same command lines as Apache's
 * tools.
 */
export async function compareWithApache({ isSlow }: { readonly isSlow: boolean }): Promise<void> {
  const setting = await startSetting(
    scratchDirectory(),
    async (name, args) => (await kafkaScript(name, args)).code,
  )
  afterAll(setting.stop)

  vi.spyOn(process, 'stdin', 'get').mockImplementation(() => Readable.from([]))
  const compared = Object.entries(tools).filter(([, tool]) => (tool.isSlow === true) === isSlow)
  describe.each(compared)('%s', (name, tool) => {
    declareTests(name, tool, setting)
  })
}

function declareTests(
  name: string,
  tool: Tool,
  setting: Awaited<ReturnType<typeof startSetting>>,
): void {
  const met = new Set<RegExp>()
  const options = [...parsed(tool.options).options.keys()]

  test('has the options of Kafka 4.4.0, and those of other releases', async () => {
    const table = (await scripts[name]()).options
    const own = Object.entries(table).flatMap(([option, { alias }]) => [option, alias ?? option])
    expect(options.filter(option => !own.includes(option))).toEqual([])
    const others = [...parsed(tool.others ?? '').options.keys(), 'zookeeper', 'broker-list']
    expect(Object.keys(table).filter(each => ![...options, ...others].includes(each))).toEqual([])
  })

  test.each(tool.actions.map(action => [[action].flat()[0], action]))(
    '%s is accepted or rejected as by Kafka, with each option',
    async (line, action) => {
      const wrong: string[] = []
      // The order is that of the recording, since some lines change the cluster.
      for (const question of options.flatMap(each => ['', ...'!+=?'].map(sign => each + sign))) {
        const key = `${name} | ${line} | ${question}`
        if (!responses.has(key) && !options.includes(question)) continue
        const args = await setting.argumentsFor(tool, action, question)
        const { code, stdout, stderr } = await kafkaScript(name, args)
        const verdict = verdictOf(code, stdout + stderr)
        if (verdict === responses.get(key)) continue
        const [difference] = differences.find(([pattern]) => pattern.test(key)) ?? []
        if (difference !== undefined) met.add(difference)
        else wrong.push(`${question} is ${verdict}: ${(stderr + stdout).trim().slice(0, 120)}`)
      }
      expect(wrong).toEqual([])
    },
    90_000,
  )

  test('still has each of its listed differences', () => {
    const listed = differences.filter(([pattern]) => pattern.source.startsWith(`^${name} `))
    expect(listed.filter(([pattern]) => !met.has(pattern))).toEqual([])
  })

  if (tool.others === undefined) return
  test('takes the options of other releases', async () => {
    for (const option of parsed(tool.others).options.keys()) {
      const [line] = [tool.actions[0]].flat()
      const namesTopics = option === 'whitelist' || option === 'blacklist'
      const action = namesTopics ? line.replace(/--topic \S+/, '') : line
      const args = await setting.argumentsFor(tool, action, option)
      expect({ option, ...(await kafkaScript(name, args)) }).toMatchObject({ option, code: 0 })
    }
  })
}
