import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-rpk-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))
copyFileSync(join(import.meta.dirname, '../../../deploy/rpk.sh'), join(scratch, 'rpk'))
for (const name of ['trimaran', 'health.sh', 'curl'])
  writeFileSync(join(scratch, name), `#!/bin/sh\necho ${name} "$@"; exit $STATUS`, { mode: 0o755 })

const rpk = (line: string, STATUS = '0') =>
  spawnSync('bash', [join(scratch, 'rpk'), ...line.split(' ')], {
    env: { PATH: `${scratch}:${process.env.PATH}`, RPK_BROKERS: 'a:1', STATUS },
    encoding: 'utf8',
  })

test.each([
  ['cluster health', 'health.sh /healthz\nHealthy: true'],
  ['cluster health -X brokers=b:2 --exit-when-healthy', 'health.sh /healthz\nHealthy: true'],
  ['cluster health --api-urls http://b:9644', 'http://b:8080/healthz\nHealthy: true'],
  ['cluster info --brokers=b:2', 'trimaran topics list -b b:2'],
  ['topic list', 'trimaran topics list -b a:1'],
  [
    '-X brokers=b:2 topic create x y -p3 --replicas 1 -c retention.ms=5',
    'topics create x y --partitions 3 --replication-factor 1 --config retention.ms=5 -b b:2',
  ],
  ['redpanda start --smp 1', 'trimaran container redpanda start --smp 1'],
])('rpk %s is translated', (line, output) => {
  expect(rpk(line)).toMatchObject({ status: 0, stdout: expect.stringContaining(output) })
})

test.each(['cluster health', 'cluster info'])('rpk %s fails while the node is down', line => {
  expect(rpk(line, '1')).toMatchObject({
    status: 1,
    stdout: expect.not.stringMatching(/Healthy|BROKERS/),
  })
})

test.each([
  ['acl user create admin', 'supports only'],
  ['topic list -X pass=secret', 'does not support -X pass;'],
  ['topic list --brokers', 'needs a value'],
])('rpk %s is rejected', (line, message) => {
  expect(rpk(line)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) })
})
