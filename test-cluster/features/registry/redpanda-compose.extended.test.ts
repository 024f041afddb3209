import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ComposeProject } from '../../compatibility/compat/images/project.ts'
import { buildTimeoutMs, hasDocker, repositoryRoot } from '../../support/docker.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'

const image = 'trimaran:registry-test'
const services = {
  redpanda: {
    image,
    command: [
      'redpanda start --mode dev-container --smp 1',
      '--kafka-addr internal://0.0.0.0:29092,external://0.0.0.0:19092',
      '--advertise-kafka-addr internal://redpanda:29092,external://localhost:19092',
      '--schema-registry-addr internal://0.0.0.0:8081,external://0.0.0.0:18081',
      '--pandaproxy-addr internal://0.0.0.0:8082,external://0.0.0.0:18082',
    ],
    ports: ['18081:18081'],
    healthcheck: {
      test: "rpk cluster health | grep -E 'Healthy:.+true'",
      interval: '1s',
      retries: 60,
    },
  },
  setup: {
    image,
    depends_on: { redpanda: { condition: 'service_healthy' } },
    entrypoint: ['sh', '-c'],
    command: [
      'rpk cluster health -X admin.hosts=redpanda:9644 && rpk topic create orders -p 2 --brokers redpanda:29092',
    ],
  },
}

test.skipIf(!hasDocker)(
  'a compose file for Redpanda becomes healthy, creates its topic and serves the registry and the proxy',
  { timeout: buildTimeoutMs },
  async () => {
    const build = ['build', '-f', join(repositoryRoot, 'deploy/Dockerfile'), '-t', image]
    await runOk('docker', [...build, repositoryRoot], { timeoutMs: buildTimeoutMs })
    const port = await allocatePorts()
    const project = new ComposeProject('trimaran-redpanda', { services }, port)
    onTestFinished(() => project.remove(), 60_000)
    await project.compose('up', '-d')
    await expect
      .poll(() => project.exec('rpk', 'cluster', 'info'), { timeout: 30_000 })
      .toContain('orders')
    const response = await fetch(`http://127.0.0.1:${port}/subjects/orders-value/versions`, {
      method: 'POST',
      body: JSON.stringify({ schema: '"int"' }),
    })
    expect(await response.json()).toMatchObject({ id: 1 })
    expect(await project.exec('curl', '-s', 'http://redpanda:8081/subjects')).toBe(
      '["orders-value"]',
    )
    expect(await project.exec('curl', '-s', 'http://redpanda:8082/topics')).toContain('"orders"')
  },
)
