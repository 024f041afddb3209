import { loadConfig } from '@trimaran/config/server-config'
import { afterEach, expect, test, vi } from 'vitest'
import { localNodeEnvironment } from '../src/processes/shell-environment.ts'

afterEach(() => void vi.unstubAllEnvs())

const agent = '-javaagent:/opt/jmx_prometheus_javaagent.jar=9404:'
const trustStore = '-Djavax.net.ssl.trustStore=ca.pem'

test.each([
  ['JAVA_TOOL_OPTIONS', `${agent}rules.yml ${trustStore}`],
  ['EXTRA_ARGS', `'${trustStore} ${agent}rules.yml'`],
  ['_JAVA_OPTIONS', `${agent}"my rules.yml" ${trustStore}`],
])("a local node does not take the port of the agent in the shell's %s", (name, value) => {
  vi.stubEnv(name, value)
  const variable = localNodeEnvironment()[name]
  // With these, the port opens although the agent's file is missing.
  const overrides = { 'http.token': 'a token for the monitors', 'http.ssl.enable': 'true' }
  const portsOf = text => loadConfig({ environment: { [name]: text }, overrides }).exporterListeners
  expect(portsOf(value)).toHaveLength(1)
  expect(portsOf(variable)).toBeUndefined()
  expect(variable).toContain(trustStore)
})
