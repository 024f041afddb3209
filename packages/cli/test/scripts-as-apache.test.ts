import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { scripts } from '@trimaran/scripts/table'
import { parsed, verdictOf } from './apache-answers/command-lines.ts'
import { startSetting } from './apache-answers/setting.ts'
import { tools } from './apache-answers/tools.ts'
import { scratchDirectory } from './support/fixtures.ts'
import { kafkaScript } from './support/kafka-script.ts'

/** Each script does or refuses what Apache's tool does or refuses. `apache-answers/record.ts` asks that tool anew. */

const setting = await startSetting(
  scratchDirectory(),
  async (name, args) => (await kafkaScript(name, args)).code,
)
afterAll(setting.stop)

/** Apache's verdicts, by `script | action | question`. */
const answers = new Map(
  readFileSync(join(import.meta.dirname, 'apache-answers/answers.txt'), 'utf8')
    .split('\n')
    .filter(line => line.startsWith('kafka-'))
    .flatMap(line => {
      const [name, action, verdict, questions] = `${line} `.split(' | ')
      return (questions.match(/\S+/g) ?? []).map(each => [`${name} | ${action} | ${each}`, verdict])
    }),
)

/** Where a script differs on purpose, with the reason. */
const differences: readonly [line: RegExp, why: string][] = [
  [
    /^kafka-consumer-groups \| --(list|describe|delete).* \| (to-offset[=?]|shift-by[+=?]|by-duration\+)$/,
    'The value of an option without effect is not looked at.',
  ],
  [/^kafka-consumer-groups \| --reset.* \| from-file\+$/, 'Kafka drops the second file.'],
  [
    /^kafka-topics \| --describe --topic-id .* \| (topic\+|partition-size-\S+[+=?])$/,
    'The script checks these values whichever way the topic is named.',
  ],
  [/^kafka-topics \| --alter .* \| delete-config\+$/, 'The option has its effect of Kafka 2.x.'],
  [/^kafka-transactions .* \| transactional(Id|-id)$/, 'Each command takes both spellings.'],
]
const met = new Set<RegExp>()

describe.each(Object.entries(tools))('%s', (name, tool) => {
  const options = [...parsed(tool.options).options.keys()]

  test('has the options of Kafka 4.3.1, and those of other releases', async () => {
    const table = (await scripts[name]()).options
    const own = Object.entries(table).flatMap(([option, { alias }]) => [option, alias ?? option])
    expect(options.filter(option => !own.includes(option))).toEqual([])
    const others = [...parsed(tool.others ?? '').options.keys(), 'zookeeper', 'broker-list']
    expect(Object.keys(table).filter(each => ![...options, ...others].includes(each))).toEqual([])
  })

  test.each(tool.actions.map(action => [[action].flat()[0], action]))(
    '%s is done or refused as by Kafka, beside each option',
    async (line, action) => {
      const wrong: string[] = []
      // The order is that of the recording, since some lines change the cluster.
      for (const question of options.flatMap(each => ['', ...'!+=?'].map(sign => each + sign))) {
        const key = `${name} | ${line} | ${question}`
        if (!answers.has(key) && !options.includes(question)) continue
        const args = await setting.argumentsFor(tool, action, question)
        const { code, stdout, stderr } = await kafkaScript(name, args)
        const verdict = verdictOf(code, stdout + stderr)
        if (verdict === answers.get(key)) continue
        const [difference] = differences.find(([pattern]) => pattern.test(key)) ?? []
        if (difference !== undefined) met.add(difference)
        else wrong.push(`${question} is ${verdict}: ${(stderr + stdout).trim().slice(0, 120)}`)
      }
      expect(wrong).toEqual([])
    },
    60_000,
  )

  if (tool.others === undefined) return
  test('takes the options of other releases', async () => {
    for (const option of parsed(tool.others).options.keys()) {
      const args = await setting.argumentsFor(tool, tool.actions[0], option)
      expect({ option, ...(await kafkaScript(name, args)) }).toMatchObject({ option, code: 0 })
    }
  })
})

test('each listed difference is still one', () => {
  expect(differences.filter(([pattern]) => !met.has(pattern))).toEqual([])
})
