/** Prepares the directory, the port and the variables of a scenario's commands. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defaultUsers } from '@trimaran/local-cluster/secure/users'
import { stringifyConfigs } from '../../cluster/options.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { decodingReaders } from '../assertions/read-topic.ts'
import type { Dependencies } from '../dependencies/types.ts'
import type { Readiness } from '../process/types.ts'
import type { RunControls } from '../sweep/scenario-run.ts'
import { reservePort } from './free-port.ts'
import type { ScenarioContext } from './scenario-context.ts'
import type { Spec } from './spec-types.ts'
import { addressVariables, expandVariables, withEnv } from './variables.ts'

type ContextOptions = Pick<RunControls, 'signal' | 'onStep' | 'defer'> &
  Pick<ScenarioContext, 'mayPollSlowly'>

interface OpenContext extends ScenarioContext {
  readonly directory: string
  readonly variablesFor: (addresses: Spec['dependencies']) => ScenarioContext['variables']
}

export function readinessOf(
  { ready }: Spec,
  { variables }: ScenarioContext,
): Readiness | undefined {
  if (ready === undefined) return undefined
  const text = expandVariables(ready.text, variables)
  return { output: { output: text }, port: { port: Number(text) }, url: { url: text } }[ready.kind]
}

async function makeDirectory(defer: ContextOptions['defer']): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'trimaran-test-'))
  // Windows keeps the files of a killed process locked for a moment.
  defer(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }))
  return directory
}

/** Describes the first user. The files are not in `TEST_DIR`, which a fault may make unusable. */
async function securityVariables(
  { cluster: { security } }: Spec,
  cluster: TestCluster,
  defer: ContextOptions['defer'],
): Promise<Record<string, string>> {
  if (!security) return {}
  const [user] = Object.keys((security !== true && security.users) || defaultUsers)
  const login = cluster.credentials(user)
  const directory = await makeDirectory(defer)
  const save = async (name: string, text: string | undefined): Promise<string | undefined> => {
    if (text !== undefined) await writeFile(join(directory, name), text)
    return text && join(directory, name)
  }
  return stringifyConfigs({
    KAFKA_SECURITY_PROTOCOL: login.protocol,
    KAFKA_SASL_MECHANISM: login.mechanism,
    KAFKA_SASL_USERNAME: login.mechanism && login.username,
    KAFKA_SASL_PASSWORD: login.password,
    KAFKA_SSL_CA_FILE: await save('ca.pem', login.ca),
    KAFKA_SSL_CERT_FILE: await save('certificate.pem', login.certificate),
    KAFKA_SSL_KEY_FILE: await save('key.pem', login.key),
    KAFKA_CLIENT_PROPERTIES_FILE: await save('client.properties', login.properties),
  })
}

export async function openContext(
  spec: Spec,
  cluster: TestCluster,
  { signal, onStep, defer, mayPollSlowly = false }: ContextOptions,
): Promise<OpenContext> {
  const directory = await makeDirectory(defer)
  const reserved = await reservePort()
  defer(() => reserved.release())
  const own = {
    PORT: String(reserved.port),
    TEST_DIR: directory,
    ...(spec.cluster.registry && { SCHEMA_REGISTRY_URL: cluster.registryUrl }),
    ...(await securityVariables(spec, cluster, defer)),
  }
  const variablesFor: OpenContext['variablesFor'] = addresses =>
    withEnv({ ...own, ...addressVariables(addresses) }, spec.env)
  const variables = variablesFor(spec.dependencies)
  const context = { cluster, signal, onStep, mayPollSlowly, directory, variables, variablesFor }
  if (spec.schemas.size > 0) {
    const { clusterId } = cluster
    const { registerSchemas } = await import('./register-schemas.ts')
    decodingReaders.set(clusterId, await registerSchemas(spec.schemas, cluster, context))
    defer(() => decodingReaders.delete(clusterId))
  }
  return context
}

/** Only the application gets the proxies, so that the other commands work during an outage. */
export async function applicationContext(
  spec: Spec,
  context: OpenContext,
  dependencies: Dependencies,
): Promise<ScenarioContext> {
  await dependencies.directory(context.directory)
  const proxies: Record<string, string> = {}
  for (const [name, target] of Object.entries(spec.dependencies))
    proxies[name] = (await dependencies.proxy(target, name)).address
  return { ...context, variables: context.variablesFor(proxies) }
}
