import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster, type Cluster } from '@trimaran/testkit'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { processFields } from '@trimaran/runtime/platform/process-info'
import {
  loadHookCommands,
  hookInjector,
  runShell,
  type Hooks,
} from '../src/targets/hook-injector.ts'
import { RemoteTarget } from '../src/targets/remote-target.ts'
import { Nemesis } from '../src/nemesis.ts'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-hooks-'))
const callLog = join(scratch, 'calls')
let cluster: Cluster
let target: RemoteTarget

const open = async (hooks: Hooks, topics: readonly string[]): Promise<RemoteTarget> =>
  RemoteTarget.open(hookInjector(hooks), topics)

beforeAll(async () => {
  cluster = await startCluster({ nodes: 3 })
  await cluster.createTopic({ name: 'struck', partitions: 3, replicationFactor: 3 })
  target = await open(
    {
      bootstrapServers: cluster.bootstrapServers,
      commands: { kill: `echo kill {} >> ${callLog}`, start: `echo heal {} >> ${callLog}` },
    },
    ['struck'],
  )
})
afterAll(async () => {
  await target?.close()
  await cluster.stop()
  rmSync(scratch, { recursive: true, force: true })
})

test('a cluster controlled by hooks is observed over the Kafka protocol', async () => {
  expect(target.nodes).toEqual([1, 2, 3])
  const nemesis = new Nemesis(target, () => {})
  await target.awaitRecovery()
  const { leaders, controller } = await target.currentLeaders()
  expect(leaders).toHaveLength(3)
  expect(target.nodes).toContain(await nemesis.leader(1))
  expect(await nemesis.leader(1)).toBe(leaders[1])
  expect(await nemesis.controller()).toBe(controller)
})

test('commands get the node id, and their failure is reported', async () => {
  expect([...target.supportedFaults]).toEqual(['kill'])
  await target.applyAction('kill', 2)
  await target.applyAction('start', 2)
  expect(readFileSync(callLog, 'utf8')).toBe('kill 2\nheal 2\n')
  await expect(target.applyAction('pause', 2)).rejects.toThrow('no command for pause')
  const hooks = (kill: string) => ({
    bootstrapServers: cluster.bootstrapServers,
    commands: { kill, start: 'true {}' },
  })
  const failing = await open(hooks('echo no such node {} >&2; exit 3'), ['struck'])
  await expect(failing.applyAction('kill', 7)).rejects.toThrow('exited with code 3: no such node 7')
  await failing.close()
  await expect(open(hooks('reboot'), ['struck'])).rejects.toThrow('has no {}')
})

test('a hooks file lists its faults, and is called with action and node', async () => {
  const file = join(scratch, "it's hooks.sh")
  const write = (can: string): void =>
    writeFileSync(file, `#!/bin/sh\n[ "$1" = can ] && echo ${can} || echo "$@" >> ${callLog}\n`, {
      mode: 0o755,
    })
  write('unplug kill')
  const bootstrapServers = cluster.bootstrapServers
  const commands = await loadHookCommands(file)
  const hooked = await open({ bootstrapServers, commands }, ['struck'])
  expect([...hooked.supportedFaults]).toEqual(['unplug', 'kill'])
  writeFileSync(callLog, '')
  await hooked.applyAction('unplug', 3)
  await hooked.applyAction('reconnect', 3)
  await hooked.applyAction('start', 1)
  expect(readFileSync(callLog, 'utf8')).toBe('unplug 3\nreconnect 3\nstart 1\n')
  await hooked.close()
  write('dance')
  await expect(loadHookCommands(file)).rejects.toThrow('printed "dance"')
  write("''")
  await expect(loadHookCommands(file)).rejects.toThrow('must print one or more of: kill')
})

test('background processes do not delay a command, and a hanging one is killed with its children', async () => {
  const pids = join(scratch, 'pids')
  const startedMs = performance.now()
  expect(await runShell(`sleep 60 & echo $! >> ${pids}; echo up`)).toBe('up\n')
  expect(performance.now() - startedMs).toBeLessThan(10_000)
  await expect(runShell(`sleep 61 & echo $! >> ${pids}; wait`, 200)).rejects.toThrow(
    'timed out after 200 ms',
  )
  const [left = 0, ended = 0] = readFileSync(pids, 'utf8').trim().split('\n').map(Number)
  process.kill(left)
  // The state is Z (zombie) until a parent reaps the process.
  await expect.poll(() => processFields(ended)[0] ?? '-').toMatch(/^[ZX-]$/)
})
