/** Another Kafka implementation may have config keys that Trimaran does not know. */
import { apis, versionRange } from '@trimaran/protocol'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { standInBroker } from '@trimaran/test-support/client/stand-in-broker'
import { testConsole } from '@trimaran/test-support/console/console-api'
import { expect, test } from 'vitest'

const served = [apis.apiVersions, apis.metadata, apis.describeConfigs, apis.incrementalAlterConfigs]
const successes = ({ resources }) =>
  resources.map(each => ({ ...each, errorCode: 0, errorMessage: null, configs: [] }))

const startBroker = () =>
  standInBroker({
    ApiVersions: () => ({
      apiKeys: served.map(({ key, versions }) => ({
        apiKey: key,
        minVersion: 0,
        maxVersion: versionRange(versions).max,
      })),
    }),
    DescribeConfigs: request => ({ results: successes(request) }),
    IncrementalAlterConfigs: request => ({ responses: successes(request) }),
  })

test('a topic key that the broker accepts is set', async () => {
  const { bootstrapServers } = await startBroker()
  const setting = 'message.timestamp.difference.max.ms=1000'
  expect(
    await command(`configs alter topic orders --set ${setting} -b ${bootstrapServers}`),
  ).toMatchObject({ code: 0, stdout: 'Altered topic orders.\n', stderr: '' })
})

test.for(['plugin.audit.topic', 'listener.name.x.CUSTOM.sasl.jaas.config'])(
  'the broker key %s is set with a warning',
  async key => {
    const { bootstrapServers } = await startBroker()
    const warning = expect.stringContaining(`Unknown broker config "${key}".`)
    expect(
      await command(`configs alter broker 1 --set ${key}=a -b ${bootstrapServers}`),
    ).toMatchObject({ code: 0, stdout: 'Altered broker 1.\n', stderr: warning })
    const { api } = await testConsole({ bootstrapServers })
    const input = { of: 'node', name: '1', settings: { [key]: 'a' } }
    expect(await api.preview('change-settings', input)).toMatchObject({ warnings: [warning] })
  },
)
