import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { commitOffsets, fetchCommitted, GroupMember } from '@trimaran/client'
import { csvLine, parseOffsetsFile } from '../src/admin/offsets-file.ts'
import { topicPattern } from '../src/admin/topic-pattern.ts'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { fill, kafkaScript } from '@trimaran/test-support/kafka-scripts/kafka-script'
import { trimaran } from '@trimaran/test-support/cli/local-cli'

/** A script does exactly what its command line and input files specify. */

const { cluster, client, script } = await sharedCluster(1)
const directory = scratchDirectory()
const create = (name: string) => cluster.createTopic({ name, partitions: 2, replicationFactor: 1 })
const commit = (groupId: string, topic = 'orders', offset = 5) =>
  commitOffsets(client, groupId, [{ topic, partition: 0, offset }], {
    memberId: '',
    generationId: -1,
  })
const offsetsOf = async (groupId: string) =>
  Object.fromEntries(await fetchCommitted(client, groupId, null))
const groups = (line: string) => script('kafka-consumer-groups', line)
function saved(name: string, text: string): string {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}

beforeAll(async () => {
  await create('orders')
  await fill(client, 'orders', 0, 20)
})

describe('options', () => {
  test.each([
    [
      'kafka-topics',
      '--delete --topic orders --partitions 2',
      '--delete takes --topic, --if-exists.',
    ],
    ['kafka-topics', '--delete --topic x --topic orders', 'multiple arguments for option topic'],
    ['kafka-consumer-groups', '--delete --group kept --topic orders', `"[topic]" can't be used`],
    [
      'kafka-configs',
      '--alter --entity-type brokers --entity-name= --add-config a=1',
      'must not be empty',
    ],
    [
      'kafka-streams-application-reset',
      '--application-id a --internal-topics=',
      'must list at least one topic',
    ],
    ['kafka-acls', '--list --add', 'exactly one action'],
    ['kafka-topics', '--describe --topic missing --under-replicated-partitions', 'does not exist'],
  ])('%s %s is rejected', async (name, line, words) => {
    await commit('kept')
    const { code, stderr } = await script(name, line)
    expect([code, stderr]).toEqual([1, expect.stringContaining(words)])
    expect(await offsetsOf('kept')).toEqual({ 'orders-0': 5 })
  })

  test.each([
    ['--list --topic orders --topic-id x', '--topic-id has no effect with --list.'],
    [
      '--list --topic orders --force',
      '--force has no effect. This script never prompts for confirmation.',
    ],
    [
      '--list --topic orders payments',
      '"payments" is not the value of any option and has no effect.',
    ],
  ])('%s succeeds with a notice', async (line, notice) => {
    const outcome = { code: 0, stdout: 'orders\n', stderr: `notice: ${notice}\n` }
    expect(await script('kafka-topics', line)).toEqual(outcome)
  })

  test.each([
    '--delete --group tried --dry-run',
    '--delete-offsets --group tried --topic orders --dry-run',
    '--reset-offsets --group tried --all-topics --to-earliest --execute=false',
  ])('%s changes nothing', async line => {
    await commit('tried')
    expect((await groups(line)).code).toBe(0)
    expect(await offsetsOf('tried')).toEqual({ 'orders-0': 5 })
  })

  test('a file for the client is read although the brokers are named', async () => {
    const list = (text: string) =>
      script('kafka-topics', `--list --command-config ${saved('client.properties', text)}`)
    expect((await list('security.protocol=plaintext \n')).code).toBe(0)
    expect((await list('security.protocol=ssl\n')).stderr).toContain('does not use TLS')
    const typed = '--topic orders --consumer-property security.protocol=SASL_PLAINTEXT'
    expect((await script('kafka-console-consumer', typed)).stderr).toContain('sasl.mechanism')
  })
})

describe('kafka-streams-application-reset', () => {
  const reset = (line: string) => script('kafka-streams-application-reset', line)

  test('resets the topics of repeated options, and deletes none of them', async () => {
    for (const name of ['prices-changelog', 'mid-repartition', 'sums-changelog'])
      await create(`shop-${name}`)
    const topics =
      '--input-topics orders --input-topics shop-prices-changelog --intermediate-topics shop-mid-repartition'
    const { stdout } = await reset(`--application-id shop ${topics}`)
    expect(stdout).toContain('Deleting inferred internal topics [shop-sums-changelog]')
    expect(await offsetsOf('shop')).toMatchObject({
      'orders-0': 0,
      'shop-prices-changelog-0': 0,
      'shop-mid-repartition-0': 0,
    })
  })

  test('changes nothing if a named topic is not internal', async () => {
    await commit('till')
    expect(
      (await reset('--application-id till --input-topics orders --internal-topics x')).code,
    ).toBe(1)
    expect(await offsetsOf('till')).toEqual({ 'orders-0': 5 })
  })

  test('takes from a file only the lines of the input topics', async () => {
    await create('others')
    const file = saved('reset.csv', 'orders,0,7\nothers,0,0\n')
    await reset(`--application-id filed --input-topics orders --from-file ${file}`)
    expect(await offsetsOf('filed')).toEqual({ 'orders-0': 7 })
  })

  test('removes no member in a dry run', async () => {
    const member = new GroupMember(client, 'running', ['orders'])
    await member.join()
    await reset('--application-id running --force --dry-run')
    expect((await groups('--describe --group running --state')).stdout).toContain('Stable')
    await member.leave()
  })
})

describe('a file of offsets', () => {
  test.each([
    'a,0,1200\na,1,3\n',
    'a,0,1200,\r\na,1,3,\r\n,,,\r\n',
    'a,0,1200\ra,1,3',
    '"a","0","1200"\n\n a , 1 , 3 ',
    'a;0;1200\na;1;3\n',
    '"a";"0";"1200"\r\n "a" ;1;3\n',
    '"a"\t"0"\t"1200"\n"a"\t1\t3\n',
    'Topic\tPartition\tOffset\na\t0\t1200\na\t1\t3\n',
  ])('is read as it was saved: %j', text => {
    expect(parseOffsetsFile(text, 'f')).toEqual([
      { groupId: null, topic: 'a', partition: 0, offset: 1200 },
      { groupId: null, topic: 'a', partition: 1, offset: 3 },
    ])
  })

  test.each([
    ['a,0,"1,200"\na,1,3', 'f, line 1: the offset "1,200" is not an integer'],
    [
      'a,1,3\r\na,0,1,200',
      'f, line 2: "a,0,1,200" is not topic,partition,offset (the format of line 1).',
    ],
    ['a,0,1,200\ra,1,3', 'f, line 2: "a,1,3" is not group,topic,partition,offset'],
    ['a,0,1\n"a,1,2', 'f, line 2: a quote is misplaced or not closed'],
    ['a\t0\t1\na\t\t2', 'f, line 2: the partition "" is not an integer'],
    ['a;0;1.2E+3', 'the offset "1.2E+3" is not an integer'],
    ['a,0,1\n\na,0,2', 'f, line 3: a-0 already appears in line 1.'],
  ])('is rejected entirely: %j', (text, message) => {
    expect(() => parseOffsetsFile(text, 'f')).toThrow(message)
  })

  test('round-trips exported names', async () => {
    const names = ['g,1', 'say"g"\n\u001b[2J']
    for (const name of names) await commit(name)
    const reset = `--reset-offsets --group ${names.join(' --group ')} --execute`
    const { stdout } = await groups(`${reset} --all-topics --shift-by 2 --export`)
    expect(stdout).toBe('"g,1",orders,0,7\n"say""g""\n\u001b[2J",orders,0,7\n\n')
    for (const name of names) await commit(name)
    await groups(`${reset} --from-file ${saved('exported.csv', stdout)}`)
    for (const name of names) expect(await offsetsOf(name)).toEqual({ 'orders-0': 7 })
    expect(csvLine([' g', 'a'])).toBe('" g",a')
  })

  test('for one group is not applied to all', async () => {
    const file = saved('one.csv', 'orders,0,1\n')
    const { code, stderr } = await groups(
      `--reset-offsets --all-groups --from-file ${file} --execute`,
    )
    expect([code, stderr]).toEqual([1, expect.stringContaining('has no group column')])
  })
})

test.each([
  ['{"topics":["orders"]}', 'topics[0] has no topic'],
  ['{"topic":[]}', 'it has no "topics" array'],
  ['orders', 'JSON'],
])('an invalid topics-to-move file is reported with the expected format: %s', async (text, why) => {
  const file = saved('move.json', text)
  const line = `--generate --broker-list 1 --topics-to-move-json-file ${file}`
  const { stdout } = await script('kafka-reassign-partitions', line)
  for (const part of [file, why, '"topics":[{"topic":"orders"}]']) expect(stdout).toContain(part)
})

describe('a Java regular expression', () => {
  const names = ['a.1', 'ab1', 'a-b', 'A_B']
  test.each([
    [String.raw`\Qa.1\E`, 'a.1'],
    [String.raw`a\Q.1`, 'a.1'],
    [String.raw`a.\p{Digit}`, 'a.1 ab1'],
    [String.raw`\P{Digit}+`, 'a-b A_B'],
    [String.raw`[\p{Lower}-]+`, 'a-b'],
    [String.raw`\p{Lu}\p{Punct}\pL`, 'A_B'],
    [String.raw`[\w&&[^_]]{3}`, 'ab1'],
    ['(?i)a[^.b]b', 'a-b A_B'],
    [String.raw`\Aa-b\z`, 'a-b'],
  ])('%s matches %s', (text, matched) => {
    expect(names.filter(name => topicPattern(text).test(name)).join(' ')).toBe(matched)
  })

  test.each(['a)|(b', '[a', 'a{1,2}', String.raw`\p{Nothing}`, String.raw`\Ga`, 'a*+'])(
    '%s is rejected',
    text => expect(() => topicPattern(text)).toThrow('is an invalid regex.'),
  )
})

test('control characters in client-chosen names are escaped', async () => {
  const name = 'x\u001b[2J\ny'
  await commit(name)
  await kafkaScript('kafka-transactions', [
    '--bootstrap-server',
    cluster.bootstrapServers,
    'forceTerminateTransaction',
    '--transactionalId',
    name,
  ])
  for (const [tool, line] of [
    ['kafka-consumer-groups', '--list'],
    ['kafka-consumer-groups', `--describe --group ${name}`],
    ['kafka-groups', '--list'],
    ['kafka-transactions', 'list'],
    ['kafka-consumer-groups', `--delete --group ${name}`],
  ]) {
    const { stdout, stderr } = await script(tool, line)
    expect(stdout).toContain(String.raw`x\x1b[2J\ny`)
    expect(stdout + stderr).not.toContain('\u001b')
  }
})

test('a script wrapper falls back to another Node or installation, and never runs npm', async () => {
  const project = join(directory, "it's a $project")
  const file = join(project, 'scripts/kafka-topics.sh')
  await trimaran('scripts', join(project, 'scripts'))
  const path = join(directory, 'path')
  const standIn = (place: string, name: string): void => {
    mkdirSync(place, { recursive: true })
    writeFileSync(join(place, name), `#!/bin/sh\necho ${name} "$@"\n`, { mode: 0o755 })
  }
  for (const name of ['node', 'npx', 'npm']) standIn(path, name)
  symlinkSync('/usr/bin/dirname', join(path, 'dirname'))
  const without = (variable: string) => {
    const text = readFileSync(file, 'utf8')
    writeFileSync(file, text.replace(new RegExp(`^${variable}=.*`, 'm'), `${variable}=/gone`))
    return spawnSync(file, ['a b'], { env: { PATH: path }, encoding: 'utf8' })
  }
  expect(without('node').stdout).toMatch(/^node \S+main\.[jt]s script kafka-topics.sh a b\n$/)
  expect(without('program')).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringContaining('/gone no longer exists'),
  })
  standIn(join(project, 'node_modules/.bin'), 'trimaran')
  expect(without('program').stdout).toBe('trimaran script kafka-topics.sh a b\n')
}, 60_000)
