import { appendFileSync, copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { followContainerLog } from '@trimaran/local-cluster/containers/container-log'
import { followLogFile } from '@trimaran/local-cluster/processes/node-log'
import { newCluster } from '@trimaran/local-cluster/processes/startup'
import { logFile, nodeDirectory, writeState } from '@trimaran/local-cluster/processes/state'
import { expect, onTestFinished, test, vi } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'
import { command } from '@trimaran/test-support/cli/in-process-cli'

const directory = scratchDirectory()
writeState(directory, newCluster(3, 1))
for (const id of [1, 2, 3]) mkdirSync(nodeDirectory(directory, id))
const event = (nodeId: number, second: number, msg: string): string =>
  `${JSON.stringify({ level: 30, time: `2026-01-01T10:00:0${second}.000Z`, nodeId, msg })}\n`
writeFileSync(
  logFile(directory, 1),
  `${event(1, 1, 'a')}${event(1, 3, 'c\u009b')}error: \u001b[2J\n`,
)
writeFileSync(logFile(directory, 2), `${event(2, 2, 'b')}${event(2, 4, 'd')}`)
const logs = (more: string) => command(`cluster logs --dir ${directory} ${more}`)

test('the logs of the nodes are shown as one, by time, with control characters escaped', async () => {
  expect((await logs('-n 4')).stdout).toBe(
    [
      'node 2 | 10:00:02.000 INFO  b',
      'node 1 | 10:00:03.000 INFO  c\\x9b',
      'node 1 | error: \\x1b[2J',
      'node 2 | 10:00:04.000 INFO  d\n',
    ].join('\n'),
  )
})

test('--json prints an object for each line of the nodes that are named', async () => {
  const lines = (await logs('1 3 --json')).stdout.trimEnd().split('\n')
  expect(lines.map(line => JSON.parse(line).msg)).toEqual(['a', 'c\u009b', 'error: \u001b[2J'])
  expect((await logs('4')).stderr).toContain('There is no node 4')
})

test('--follow prints what a node logs later', async () => {
  const { child, output } = startTrimaran(['cluster', 'logs', '2', '-f', '--dir', directory])
  onTestFinished(() => void child.kill())
  await expect.poll(output, { timeout: 20_000 }).toContain('INFO  d')
  appendFileSync(logFile(directory, 2), event(2, 5, 'later'))
  await expect.poll(output, { timeout: 20_000 }).toMatch(/INFO  d\n.*INFO  later\n$/)
})

test('following a log handles partial lines and rotation', async () => {
  const path = logFile(directory, 3)
  const long = 'x'.repeat(100_000)
  writeFileSync(path, `first\n${long}\nha`)
  const read = followLogFile(directory, 3, 1)
  expect(await read()).toEqual([long])
  appendFileSync(path, 'lf\n')
  expect(await read()).toEqual(['half'])
  appendFileSync(path, 'old\n')
  copyFileSync(path, `${path}.1`)
  writeFileSync(path, 'new\n')
  expect(await read()).toEqual(['old', 'new'])
  expect(await read()).toEqual([])
  expect(await followLogFile(directory, 3, 2)()).toEqual(['old', 'new'])
})

test("a container's log includes stdout and stderr without duplicates", async () => {
  const docker = `#!/bin/sh
case "$*" in
  *'--tail 5 id') echo 'T1 a'; echo 'T3 c d'; echo 'T2 b' >&2 ;;
  *'--since T3 id') echo 'T3 c d'; echo 'T4 e' ;;
  *'--since T4 id') echo 'T4 e' ;;
  *) exit 1 ;;
esac`
  writeFileSync(join(directory, 'docker'), docker, { mode: 0o755 })
  vi.stubEnv('PATH', directory)
  onTestFinished(() => void vi.unstubAllEnvs())
  const read = followContainerLog('id', 5)
  expect([await read(), await read(), await read(), await read()]).toEqual([
    ['a', 'b', 'c d'],
    ['e'],
    [],
    [],
  ])
})
