/** Reads and validates the spec of `trimaran test`. The format is in test-spec.md. */
import { parse } from 'node:path'
import { topicConfigs } from '@trimaran/metadata'
import { parseTarget } from '../dependencies/tcp-proxy.ts'
import { checkTopicConfigs } from '../../cluster/topics.ts'
import type { NewTopicOptions } from '../../cluster/options.ts'
import { readSchemas } from '../../schemas.lazy.ts'
import { partitionsByDefault } from './partitioning.ts'
import { strictAdvice } from '../sweep/options.ts'
import { nodeCount, readBrokerConfigs, readSecurity } from './read-cluster.ts'
import { readExpectation } from './read-expectation.ts'
import { readInput } from './read-input.ts'
import { optionNames, readOptions } from './read-options.ts'
import { readCommand, readDuration, readMapping, readTopicName, readUrl } from './read-values.ts'
import { SpecNode } from './spec-node.ts'
import type { Spec } from './spec-types.ts'
import type { TopicSchemas } from './topic-schemas.ts'
import { addressVariables, expandVariables, withEnv } from './variables.ts'

/** Every scenario creates the partitions again, with all their replicas in one process. */
const partitionsMax = 1000
const fieldNames = [
  'name',
  'input',
  'expect',
  'topics',
  'env',
  'dependencies',
  'reset',
  'ready',
  'registry',
  'config',
  'security',
  ...optionNames,
  'idleMs',
  'startTimeoutMs',
  'stopTimeoutMs',
  'discoveryTimeoutMs',
] as const

type DeclaredTopic = NewTopicOptions & { readonly schemas?: TopicSchemas }

function readTopic(node: SpecNode, file: string): DeclaredTopic {
  const name = readTopicName(node, node.name)
  if (node.kind === 'null') return { name }
  const { partitions, replicationFactor, configs, schema, keySchema } = node.fields([
    'partitions',
    'replicationFactor',
    'configs',
    'schema',
    'keySchema',
  ])
  return {
    name,
    ...(partitions && { partitions: partitions.integer(1, partitionsMax) }),
    ...((schema ?? keySchema) && { schemas: readSchemas({ key: keySchema, value: schema }, file) }),
    replicationFactor: replicationFactor?.integer(1, nodeCount) ?? nodeCount,
    configs: readMapping(configs?.entries() ?? [], config => {
      config.validate(() => checkTopicConfigs({ [config.name]: config.text() }))
      return config.text()
    }),
  }
}

function readTopics(node: SpecNode, file: string): DeclaredTopic[] {
  if (node.kind === 'mapping') return node.entries().map(each => readTopic(each, file))
  return node
    .oneOrMore()
    .map(each =>
      each.kind === 'mapping'
        ? each.fail(
            'topics must be a list of names, or a mapping such as orders: { partitions: 3 }.',
          )
        : { name: readTopicName(each) },
    )
}

/** Faults read a topic's limits from its configs, which must therefore include broker defaults. */
function withBrokerDefaults(
  { schemas: _, ...topic }: DeclaredTopic,
  config: Record<string, string>,
): NewTopicOptions {
  const defaults = [...topicConfigs].flatMap(
    ([
      key,
      {
        brokerSynonyms: [synonym = ''],
      },
    ]) => (config[synonym] === undefined ? [] : [[key, config[synonym]]]),
  )
  if (defaults.length === 0) return topic
  return { ...topic, configs: { ...Object.fromEntries(defaults), ...topic.configs } }
}

function readReadiness(node: SpecNode, variables: Record<string, string>): Spec['ready'] {
  if (node.kind !== 'mapping') return { kind: 'output', text: node.nonEmptyText() }
  const { output, port, url } = node.fields(['output', 'port', 'url'])
  const condition = node.exactlyOne({ output, port, url })
  if (condition === url) return { kind: 'url', text: readUrl(condition, variables) }
  const text = condition.nonEmptyText()
  if (condition === output) return { kind: 'output', text }
  const number = Number(expandVariables(text, variables))
  if (Number.isInteger(number) && number > 0 && number < 65_536) return { kind: 'port', text }
  return condition.fail('port must be $PORT, or a number from 1 to 65535.')
}

function readVariable(node: SpecNode): string {
  if (!/^[^=\0]+$/.test(node.name)) node.fail(`"${node.name}" is not a valid variable name.`)
  return node.text()
}

function readDependency(node: SpecNode): string {
  if (!/^[A-Za-z_]\w*$/.test(node.name) || /^(PORT|TEST_DIR)$/.test(node.name))
    node.fail(`"${node.name}" cannot name a dependency. Use a new variable name, such as DB.`)
  if (parseTarget(node.text()) === null)
    node.fail(`${node.name} must be host:port, such as localhost:5432. Build a URL from it in env.`)
  return node.text()
}

/** Throws a `UsageError` with the position of the first mistake. */
export function readSpec(file: string, text: string): Spec {
  const root = SpecNode.parse(file, text)
  const strict = root.kind === 'mapping' && root.entries().find(({ name }) => name === 'strict')
  if (strict) strict.fail(`${strictAdvice}.`)
  const fields = root.fields(fieldNames)
  const { expect, reset, ready, startTimeoutMs, stopTimeoutMs } = fields
  const env = readMapping(fields.env?.entries() ?? [], readVariable)
  const dependencies = readMapping(fields.dependencies?.entries() ?? [], readDependency)
  const variables = withEnv({ PORT: '1', ...addressVariables(dependencies) }, env)
  const declared = fields.topics ? readTopics(fields.topics, file) : []
  const schemas = new Map(
    declared.flatMap(each => (each.schemas ? [[each.name, each.schemas]] : [])),
  )
  const security = fields.security ? readSecurity(fields.security) : false
  if (schemas.size > 0 && fields.registry?.boolean() === false)
    fields.registry.fail('the schemas of the topics need the registry. Remove this line.')
  if (schemas.size > 0 && typeof security === 'object' && security.mechanism === 'OAUTHBEARER')
    fields.security?.fail('schemas cannot be used with OAUTHBEARER. Use another mechanism.')
  const config = fields.config ? readBrokerConfigs(fields.config, security) : {}
  const topicNamed = (name: string): NewTopicOptions =>
    withBrokerDefaults(declared.find(each => each.name === name) ?? { name }, config)
  const inputs =
    fields.input?.oneOrMore().map(each => readInput(each, topicNamed, schemas, variables)) ?? []
  const expectationsFor: Spec['expectationsFor'] = given =>
    expect?.oneOrMore().map(each => readExpectation(each, given, topicNamed, schemas)) ??
    root.fail('the spec needs expect, such as { topic: invoices, guarantee: at-least-once }.')
  const expectations = expectationsFor(inputs)
  const topicNames = new Set([
    ...inputs.flatMap(input => ('topic' in input ? input.topic : [])),
    ...expectations.flatMap(({ output }) => (typeof output === 'string' ? output : [])),
    ...declared.map(({ name }) => name),
  ])
  return {
    name: fields.name?.nonEmptyText() ?? parse(file).name,
    cluster: {
      nodes: nodeCount,
      registry: fields.registry?.boolean() ?? schemas.size > 0,
      config,
      security,
    },
    options: readOptions(root, fields),
    topics: [...topicNames].map(name => ({
      partitions: partitionsByDefault(name, inputs, expectations),
      ...topicNamed(name),
    })),
    schemas,
    inputs,
    expectations,
    expectationsFor,
    env,
    dependencies,
    reset: reset && readCommand(reset),
    ready: ready && readReadiness(ready, variables),
    discoveryTimeoutMs: fields.discoveryTimeoutMs && readDuration(fields.discoveryTimeoutMs),
    idleMs: fields.idleMs && readDuration(fields.idleMs),
    timeouts: {
      startTimeoutMs: startTimeoutMs && readDuration(startTimeoutMs),
      stopTimeoutMs: stopTimeoutMs && readDuration(stopTimeoutMs),
    },
  }
}
