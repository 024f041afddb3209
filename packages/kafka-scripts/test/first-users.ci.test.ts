import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { kafkaScript } from '@trimaran/test-support/kafka-scripts/kafka-script'
import { startTrimaran, trimaran } from '@trimaran/test-support/cli/local-cli'

const scratch = scratchDirectory()
const user = (name: string): string => `SCRAM-SHA-512=[name=${name},password=MARK-${name}]`

test('users from format, from start and from the settings are recorded, and no password or key is shown', async () => {
  const [file, data] = [join(scratch, 'server.properties'), join(scratch, 'data')]
  const listeners = 'listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0'
  writeFileSync(file, `log.dirs=${data}\n${listeners}\ninitial.scram.credentials=${user('ann')}\n`)
  const format = ['format', '-c', file, '-t', '4L6g3nShT-eMCtK--X86sw', '--add-scram']
  const rejected = await kafkaScript('kafka-storage', [...format, 'SCRAM-SHA-512=[password=MARK]'])
  expect(rejected).toMatchObject({ code: 1, stderr: expect.stringContaining("'name' is missing") })
  expect((await kafkaScript('kafka-storage', [...format, user('bob')])).code).toBe(0)
  expect(statSync(join(data, 'initial-scram-credentials')).mode & 0o077).toBe(0)

  const node = startTrimaran(['start', '-c', file, '--add-scram', user('eve')])
  onTestFinished(() => void node.child.kill('SIGKILL'))
  await expect.poll(node.output, { timeout: 60_000 }).toContain('"missingUsers":[]')
  node.child.kill()
  const { stdout, stderr } = await node.ended

  const dump = await trimaran('dump-log', data, '--metadata')
  const hidden = '"salt":"[hidden]","storedKey":"[hidden]","serverKey":"[hidden]"'
  for (const name of ['ann', 'bob', 'eve']) {
    expect(dump.stdout).toContain(
      `{"user":"${name}","mechanism":"SCRAM-SHA-512",${hidden},"iterations":4096}`,
    )
  }
  const stored = readdirSync(data, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile() && statSync(join(entry.parentPath, entry.name)).size < 1e6)
    .map(entry => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
  expect(
    [rejected.stderr, stdout, stderr, ...stored].filter(text => text.includes('MARK')),
  ).toEqual([])
}, 90_000)
