import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-cub-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))
const twoBrokers = '#!/bin/sh\necho "$2" >requested\necho "a (id: 1"; echo "b (id: 2"\n'
writeFileSync(join(scratch, 'kafka-broker-api-versions'), twoBrokers, { mode: 0o755 })
writeFileSync(join(scratch, 'client.properties'), 'bootstrap.servers = kafka:29092\r\n')

const cub = line =>
  spawnSync('bash', [join(import.meta.dirname, '../../../deploy/cub.sh'), ...line.split(' ')], {
    cwd: scratch,
    env: { PATH: `${scratch}:${process.env.PATH}` },
    encoding: 'utf8',
  })

test.each([
  '-b kafka:29092 2 5',
  '2 5 -b kafka:29092',
  '2 --bootstrap_broker_list=kafka:29092 5',
  '-bkafka:29092 2 5',
  '-c client.properties 2 5',
  '-s SASL_SSL -c client.properties 2 5',
])('cub kafka-ready %s queries that broker', line => {
  expect(cub(`kafka-ready ${line}`).status).toBe(0)
  expect(readFileSync(join(scratch, 'requested'), 'utf8')).toBe('kafka:29092\n')
})

test.each([
  ['3 0 -b kafka:29092', 1, 'fewer than 3 brokers were available within 0 s'],
  ['1 5 --broker x', 2, 'no option --broker'],
  ['-s SSL 1 5', 2, 'in a file with --config'],
  ['kafka:29092 5', 2, 'is not a number'],
])('cub kafka-ready %s fails and says why', (line, status, why) => {
  expect(cub(`kafka-ready ${line}`)).toMatchObject({ status, stderr: expect.stringContaining(why) })
})
