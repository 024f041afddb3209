import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { CliCluster } from '../../support/cli-cluster.ts'
import { copyJars, javaArguments, hasJava } from '../../support/java.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'

const timeout = 660_000

describe.skipIf(!hasJava())('consoles', () => {
  let cluster: CliCluster
  const jars = mkdtempSync(join(tmpdir(), 'trimaran-consoles-'))
  beforeAll(async () => {
    await copyJars(join(import.meta.dirname, 'clients/java/pom.xml'), jars, {
      'kafka.version': kafkaVersion,
    })
    cluster = await CliCluster.up({ port: await allocatePorts(), nodes: 1 })
  }, timeout)
  afterAll(async () => {
    rmSync(jars, { recursive: true, force: true })
    await cluster?.down()
  })

  test(
    'get a response to every request of their pages, except the unsupported ones',
    { timeout },
    async () => {
      const program = javaArguments(jars, join(import.meta.dirname, 'consoles/Console.java'))
      const { stdout } = await runOk('java', [...program, cluster.bootstrapServers])
      expect(stdout.trim().split('\n')).toEqual([
        // As on Kafka 4, the key is absent, so Kafbat UI derives the version from the feature.
        'inter.broker.protocol.version: null',
        'delete.topic.enable: true',
        'metadata.version: 33',
        'may alter: true',
        'quorum leader: 1',
        // A Kafka without an authorizer gives the same error.
        'describeAcls: SecurityDisabledException',
        '27 calls',
      ])
    },
  )
})
