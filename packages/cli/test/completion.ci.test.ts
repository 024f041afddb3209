import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Command } from 'commander'
import { expect, test } from 'vitest'
import { candidatesFor } from '../src/completion/candidates.ts'
import { rejoinWords } from '../src/completion/complete.ts'
import { buildProgram } from '../src/program.ts'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const program = buildProgram()
const scratch = scratchDirectory()
const { cluster } = await sharedCluster(1)

/** The stub lookup returns names that reveal which kind was requested. */
async function completed(line: string): Promise<string> {
  const found = await candidatesFor(program, line.split(' '), async (kind, typed) => [
    [kind, typed['bootstrapServer'], typed['context']].filter(Boolean).join('@'),
  ])
  return found === 'files' ? found : found.map(({ word }) => word).join(' ')
}

test.each([
  ['to', 'topics'],
  ['-b x:1 topic d', 'describe delete'],
  ['help cl', 'cluster clients'],
  ['nonsense ', ''],
  ['--con', '--context'],
  ['--context ', 'context'],
  ['produce t --acks ', 'all 0 1'],
  ['produce t --compression=s', '--compression=snappy'],
  ['consume t -f j', 'json'],
  ['consume t -n ', ''],
  ['produce t ', ''],
  ['topics create ', ''],
  ['-b x:1 topics delete a ', 'topic@x:1'],
  ['consume -bx:1 -e ', 'topic@x:1'],
  ['consume --context=c t -g ', 'group@c'],
  ['groups reset g --topic ', 'topic'],
  ['configs alter ', 'topic broker group logger'],
  ['configs alter topic ', 'topic'],
  ['configs alter broker ', ''],
  ['completion ', 'bash zsh fish'],
  ['chaos check ', 'files'],
  ['cluster up --dir ', 'files'],
])('%j is completed with %j', async (line, words) => {
  expect(await completed(line)).toBe(words)
})

test('every command and visible option is offered', async () => {
  async function check(verb: Command, path: string): Promise<void> {
    const offered = `${await completed(path)} ${await completed(`${path}-`)}`.split(' ')
    const names = [
      ...verb.commands.map(each => each.name()),
      ...verb.options.filter(({ hidden }) => !hidden).map(({ long }) => long),
    ]
    expect(offered).toEqual(expect.arrayContaining(names))
    for (const each of verb.commands) await check(each, `${path}${each.name()} `)
  }
  await check(program, '')
})

test.each([
  ['-b a : 1,b : 2 to', '-b a:1,b:2 to'],
  ['--acks =', '--acks='],
  ['-k : --acks a', '-k : --acks a'],
  ['-k : ord', '-k : ord'],
  ['--key-separator : ', '--key-separator : '],
  [`'a' "b`, 'a b'],
])('what bash has split into %j is %j', (pieces, words) => {
  expect(rejoinWords(pieces.split(' ')).join(' ')).toBe(words)
})

test('bash completes a topic of the cluster that the line names', async () => {
  await cluster.createTopic({ name: 'orders' })
  const main = join(import.meta.dirname, '../src/main.ts')
  const trimaran = join(scratch, 'trimaran')
  writeFileSync(trimaran, `#!/bin/sh\nexec '${process.execPath}' '${main}' "$@"`, { mode: 0o755 })
  const script = `${(await command('completion bash')).stdout}
    COMP_WORDS=('${trimaran}' elect -b ${cluster.bootstrapServers.replace(':', ' : ')} --topic = or)
    COMP_CWORD=8; _trimaran; echo "\${COMPREPLY[@]}"`
  expect((await promisify(execFile)('bash', ['-c', script])).stdout).toBe('orders\n')
})
