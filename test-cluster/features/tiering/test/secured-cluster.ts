/** A secured three-node cluster with a schema registry, and clients for the user `shop`. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { expect, onTestFinished } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { CliCluster } from '../../../support/cli-cluster.ts'
import { kcatConsume } from '../../../support/kcat.ts'
import { allocatePorts } from '@trimaran/test-support/ports'

export const password = 'password-of-shop'

export const labelsOf = (output: string): string[] => (output.match(/^\w+-\d+/gm) ?? []).toSorted()

export async function startSecured(settings) {
  const port = await allocatePorts()
  const cluster = new CliCluster({ port })
  onTestFinished(() => cluster.destroy())
  const overrides = Object.entries(settings).flatMap(pair => ['--override', pair.join('=')])
  await cluster.command(
    'up',
    '--detach',
    '--secure',
    '--port',
    `${port}`,
    '--registry-port',
    `${port + 3300}`,
    ...overrides,
  )
  const [caFile] = globSync(join(cluster.directory, '**/ca.{crt,pem}'))
  const asShop = [
    'security.protocol=SASL_SSL',
    'sasl.mechanism=SCRAM-SHA-512',
    'sasl.username=shop',
    `sasl.password=${password}`,
    `ssl.ca.location=${caFile}`,
  ].flatMap(each => ['-X', each])
  return {
    cluster,
    async admin(line: string, input = ''): Promise<string> {
      const { code, stdout, stderr } = await command(`${line} --dir ${cluster.directory}`, input)
      expect(code, `${line}: ${stderr}`).toBe(0)
      return stdout
    },
    shop: new Kafka({
      brokers: cluster.brokers,
      logLevel: logLevel.NOTHING,
      connectionTimeout: 10_000,
      ssl: { ca: readFileSync(caFile) },
      sasl: { mechanism: 'scram-sha-512', username: 'shop', password },
    }),
    async readAsShop(topic: string) {
      const lines = await kcatConsume(cluster.bootstrapServers, topic, ...asShop)
      return lines
        .map(line => ({ ...line, text: `${labelsOf(line.text)} ${line.text.length}` }))
        .toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)
    },
  }
}
