/** Checks which code the built package loads at startup, and that the rest loads on first use. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { apis, errorCodes } from '@trimaran/protocol'
import { countingTopology, StreamsMember } from '@trimaran/test-support/streams-member'
import { afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { MockS3 } from '@trimaran/test-support/object-store/mock-s3'
import { s3Settings } from '../../support/s3-server.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'

/** Detects a subsystem or library that is added to the startup path. */
const loadedBytesMax = { node: 2_970_000, startCluster: 3_225_000 }

/** Patterns for source paths, built-in modules and the names of generated codecs. */
const unusedFeatures = {
  'key stores and tokens': /node_modules\/(node-forge|jks-js|jose)\//,
  TLS: /listener\/src\/tls\/tls-listeners|security\/src\/(tls-options|test-certificates)/,
  SASL: /protocol\/src\/sasl\/(session|plain|scram|oauth)/,
  'OAUTHBEARER settings': /config\/src\/oauth\/(bearer-config|strimzi)/,
  YAML: /node_modules\/yaml\//,
  'delegation tokens': /controller\/src\/security\/delegation-tokens/,
  ACLs: /metadata\/src\/security\/acl-index|protocol\/src\/authorizer/,
  'inter-node authentication': /link-security\/(link-authenticator|handshake)/,
  'the console': /packages\/(console|web|admin)\/src\/|@bufbuild/,
  'schema ID validation': /broker\/src\/schema-validation\/|records\/schema-references/,
  'the schema registry':
    /packages\/(registry|schema)\/src\/|server\/src\/(registry|in-process|http-service)\//,
  'the REST proxy': /rest-proxy\//,
  'consumer groups': /coordinator\/src\/(group\/|consumer\/heartbeat)/,
  'dead-letter queues': /broker\/src\/dead-letters\//,
  'share groups': /coordinator\/src\/share\/|share-state-shard|share\/share-partition/,
  'streams groups': /(coordinator|broker)\/src\/streams\/(?!requests)/,
  transactions: /coordinator\/src\/transaction\/transaction-shard/,
  'diagnostic text': /packages\/diagnostics\/src\//,
  'zero-copy fetch': /packages\/zero-copy\/src\//,
  'multiple log directories':
    /log\/src\/jbod\/(?!placement-file|checked-json)|secondary-(disk|storage)/,
  'object stores': /packages\/object-store\/|object-store-config\.ts|@aws-sdk|@smithy/,
  'request faults': /testkit\/src\/(cluster\/requests|checker)\//,
  mirrors: /packages\/mirror\/|src\/mirror(\/|-states)/,
  'compaction and scrubbing': /log\/src\/(compaction\/compaction\.ts|scrub\/)/,
  Jolokia: /http\/jolokia\//,
  'codecs of unused messages': /^(kafka\/(JoinGroup|DelegationToken)|rpc\/shareState)/,
  'lazy getters of built-in modules':
    /^node:internal\/(deps\/undici|crypto\/webcrypto|fs\/streams)/,
}

const advice = `Load a subsystem on first use: call import(), or import it only through its
*.lazy.ts entry module, and do not use its exports during startup.`

const root = join(import.meta.dirname, '../../..')
const generated = join(root, 'generated')
const indexUrl = pathToFileURL(join(generated, 'index.js'))
const internalTopics = ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic']
const eventually = { timeout: 25_000 }
let directory: string
let child: ChildProcess | undefined

beforeAll(() => {
  execFileSync(process.execPath, [join(root, 'scripts/package/main.ts')])
}, 300_000)

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'trimaran-startup-'))
})

afterEach(async () => {
  if (child?.kill('SIGKILL')) await once(child, 'exit')
  rmSync(directory, { recursive: true })
})

/** Runs Node with the probe, and resolves when it has printed `readyText`. */
async function launch(args: readonly string[], readyText: string): Promise<void> {
  const node = [process.execPath, '--import', new URL('probe.mjs', import.meta.url).href, ...args]
  const limited = ['sh', '-c', 'ulimit -n 512 && exec "$@"', 'sh', ...node]
  const [command, ...rest] = process.platform === 'win32' ? node : limited
  child = spawn(command, rest, {
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  })
  let output = ''
  child.stdout.on('data', chunk => (output += chunk))
  await expect.poll(() => output, eventually).toContain(readyText)
}

async function probe(command: string) {
  child.send(command)
  return (await once(child, 'message'))[0]
}

/** Starts a single node, and resolves when it has acknowledged a record. */
async function startNode(packageDirectory: string, ...settings: string[]) {
  const port = await allocatePorts()
  const overrides = [
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 1}`,
    `http.listener=127.0.0.1:${port + 2}`,
    'group.initial.rebalance.delay.ms=0',
    ...internalTopics.map(prefix => `${prefix}.num.partitions=1`),
    `log.dirs=${join(directory, 'data')}`,
    ...settings,
  ].flatMap(setting => ['--override', setting])
  await launch([join(packageDirectory, 'bin/trimaran'), 'start', ...overrides], 'node is ready')
  const client = new KafkaClient(port)
  onTestFinished(() => client.close())
  await client.request(apis.metadata, 9, { topics: [{ name: 'a' }], allowAutoTopicCreation: true })
  await expect
    .poll(() => client.produce('a', 0, 'first'), eventually)
    .toMatchObject({ errorCode: errorCodes.NONE })
  return { client, address: `127.0.0.1:${port}`, http: `http://127.0.0.1:${port + 2}` }
}

async function loadedCode() {
  const urls = [...new Set<string>(await probe('scripts'))]
  const files = urls
    .filter(url => url.startsWith('file:') && !url.includes('eval'))
    .map(url => ({ name: basename(url), code: readFileSync(new URL(url)) }))
  // The bundler starts each module with a comment that contains its path.
  const bundled = files.flatMap(
    ({ code }) => code.toString().match(/(?<=^\/\/ )(packages|node_modules)\/.*/gm) ?? [],
  )
  expect(bundled).toContain('packages/broker/src/api/00-produce.ts')
  return { files, modules: [...bundled, ...urls.filter(url => !url.startsWith('file:'))] }
}

async function startupProblems(bytesMax: number, unused: Record<string, RegExp>): Promise<string> {
  const { files, modules } = await loadedCode()
  const problems = Object.entries(unused).flatMap(([feature, pattern]) => {
    const loaded = modules.find(name => pattern.test(name))
    return loaded === undefined ? [] : [`Startup must not load ${feature}, but loads ${loaded}.`]
  })
  const bytes = files.reduce((total, { code }) => total + code.length, 0)
  if (bytes > bytesMax) {
    const sizes = files.map(({ name, code }) => `  ${code.length} ${name}`)
    problems.push(`Startup loads ${bytes} bytes of code, and the limit is ${bytesMax}:`, ...sizes)
  }
  return problems.length === 0 ? '' : [...problems, advice].join('\n')
}

async function registerEachFormat(url: string): Promise<unknown[]> {
  const responses = []
  const schemas = { AVRO: '"int"', JSON: '{}', PROTOBUF: 'syntax = "proto3"; message A {}' }
  for (const [schemaType, schema] of Object.entries(schemas)) {
    const request = { method: 'POST', body: JSON.stringify({ schemaType, schema }) }
    const response = await fetch(`${url}/subjects/${schemaType}/versions`, request)
    responses.push(await response.json())
  }
  return responses
}

test('a node process loads only what its first acknowledgement needs', async () => {
  await startNode(generated)
  const problems = await startupProblems(loadedBytesMax.node, {
    ...unusedFeatures,
    'gRPC on a single node': /@grpc|^node:(http2|tls)$/,
    'the client': /packages\/client\/src\//,
  })
  expect(problems).toBe('')
})

test('a consumer group loads no other group type, and a streams group loads its own', async () => {
  const { client } = await startNode(generated, 'offsets.topic.replication.factor=1')
  const others = {
    share: unusedFeatures['share groups'],
    streams: unusedFeatures['streams groups'],
  }
  await client.request(apis.findCoordinator, 4, { keyType: 0, coordinatorKeys: ['g'] })
  const join = {
    groupId: 'g',
    memberId: 'a',
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 1000,
    subscribedTopicNames: ['a'],
    serverAssignor: null,
    topicPartitions: [],
  }
  const accepted = { errorCode: errorCodes.NONE }
  await expect
    .poll(() => client.request(apis.consumerGroupHeartbeat, 0, join), eventually)
    .toMatchObject(accepted)
  const describe = { groupIds: ['g', 'unknown'], includeAuthorizedOperations: false }
  await client.request(apis.streamsGroupDescribe, 1, describe)
  expect(await startupProblems(Infinity, others)).toBe('')
  const member = new StreamsMember(
    request => client.request(apis.streamsGroupHeartbeat, 1, request),
    {
      groupId: 'app',
      memberId: 'a',
      topology: countingTopology('app', 'a'),
    },
  )
  expect(await member.beat()).toMatchObject(accepted)
  expect(await startupProblems(Infinity, others)).toMatch(/^Startup must not load streams,.*\nLoad/)
})

test('startCluster loads only what its first acknowledgement needs', async () => {
  const script = `
    const { startCluster } = await import(${JSON.stringify(indexUrl)})
    const cluster = await startCluster()
    await cluster.createTopic({ name: 'a', records: [{ value: 'first' }] })
    console.log('acknowledged')`
  await launch(['--input-type=module', '--eval', script], 'acknowledged')
  const problems = await startupProblems(loadedBytesMax.startCluster, {
    ...unusedFeatures,
    'LevelDB and pino': /node_modules\/(classic-level|pino)\//,
  })
  expect(problems).toBe('')
})

test('an enabled registry loads only its listener, and works on first use', async () => {
  const script = `
    const { startCluster } = await import(${JSON.stringify(indexUrl)})
    const config = { 'schema.registry.listener': process.argv[1] }
    await startCluster({ nodes: 1, config })
    console.log('started')`
  const url = `http://127.0.0.1:${await allocatePorts()}`
  await launch(['--input-type=module', '--eval', script, url], 'started')
  const problems = await startupProblems(loadedBytesMax.startCluster, {
    ...unusedFeatures,
    'the schema registry': /packages\/(registry|schema)\/src\/(?!exchange)|registry\/service/,
    'the node process': /server\/src\/run-node/,
  })
  expect(problems).toBe('')
  expect(await registerEachFormat(url)).toMatchObject([{ id: 1 }, { id: 2 }, { id: 3 }])
})

test('a node process serves the registry', async () => {
  const url = `http://127.0.0.1:${await allocatePorts()}`
  await startNode(generated, `schema.registry.listener=${url}`)
  expect(await registerEachFormat(url)).toMatchObject([{ id: 1 }, { id: 2 }, { id: 3 }])
})

test('a node process writes to S3 with the bundled SDK', async () => {
  const s3 = await new MockS3().listen()
  onTestFinished(() => s3.close())
  const access = {
    bucket: 'tiered',
    region: 'us-east-1',
    accessKeyId: 'id',
    secretAccessKey: 'key',
  }
  const settings = Object.entries(s3Settings({ ...access, endpoint: s3.endpoint }))
  await startNode(generated, ...settings.map(entry => entry.join('=')))
  await expect.poll(() => s3.bucket.objects.size, eventually).toBeGreaterThan(0)
})

test('each lazy feature can be the first to load', () => {
  const features = globSync('lazy-*.js', { cwd: generated }).map(name => join(generated, name))
  expect(features).not.toEqual([])
  for (const file of features)
    execFileSync(process.execPath, ['--eval', `require(${JSON.stringify(file)})`])
})

// Some chunks are minified.
const staticImport = /\b(?:from|import) ?"\.\/([\w.-]+\.js)"/g
const anyImport = /\b(?:from ?|import[ (]?)["`]\.\/([\w.-]+\.js)["`]/g

/** Returns the chunks that match the globs, and all chunks that they import. */
function reachableChunks(globs: string[], importPattern: RegExp): Set<string> {
  const reached = new Set(globSync(globs, { cwd: generated }))
  expect(reached.size).toBeGreaterThanOrEqual(globs.length)
  for (const file of reached)
    for (const [, name] of readFileSync(join(generated, file), 'utf8').matchAll(importPattern))
      reached.add(name)
  return reached
}

const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const publicFiles = JSON.stringify(manifest.exports).match(/[\w-]+\.js\b/g)

// `require` can throw if it reaches a module that `import()` is still loading.
test.each([
  { program: 'a node process', main: 'core-node-*.js', entries: [] },
  { program: 'startCluster', main: 'index.js', entries: publicFiles },
])('in $program, no chunk can be loaded by both require and import()', ({ main, entries }) => {
  const startup = reachableChunks([main], staticImport)
  const imported = reachableChunks([...new Set([main, ...entries])], anyImport)
  const required = [...reachableChunks(['lazy-*.js'], staticImport)]
  expect(
    required.filter(name => imported.has(name) && !startup.has(name)),
    'Add their modules to sharedWithFeatures in scripts/package/chunks.ts',
  ).toEqual([])
})

test('every coordinator works when it is loaded on first use', { timeout: 90_000 }, async () => {
  const { client, address } = await startNode(generated)
  const trimaran = async (command: string): Promise<string> => {
    const args = [join(generated, 'main.js'), ...command.split(' '), '-b', address]
    return (await runOk(process.execPath, args)).stdout
  }
  for (const protocol of ['classic', 'consumer']) {
    const group = `--group ${protocol} --group-protocol ${protocol}`
    expect(await trimaran(`consume a -n 1 --from-beginning ${group}`)).toBe('first\n')
  }
  const { modules } = await loadedCode()
  expect(modules.filter(name => unusedFeatures['share groups'].test(name))).toEqual([])

  await trimaran('configs alter group share --set share.auto.offset.reset=earliest')
  expect(await trimaran('consume a -n 1 --group share --group-protocol share')).toBe('first\n')

  await client.request(apis.findCoordinator, 2, { key: 't', keyType: 1 })
  const request = { transactionalId: 't', transactionTimeoutMs: 60_000 }
  await expect
    .poll(() => client.request(apis.initProducerId, 1, request), eventually)
    .toMatchObject({ errorCode: errorCodes.NONE })
})

test(
  'a node loads features after its package is deleted, and without free descriptors',
  { tags: 'needs-posix' },
  async () => {
    const copy = join(directory, 'generated')
    cpSync(generated, copy, { recursive: true, filter: file => !file.endsWith('.map') })
    cpSync(join(root, 'package.json'), join(directory, 'package.json'))
    symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'))
    // A checkpoint that cannot open its file halts the node, so none may be due below.
    const { client, http } = await startNode(
      copy,
      'replica.high.watermark.checkpoint.interval.ms=3600000',
    )
    rmSync(copy, { recursive: true })

    const metrics = await (await fetch(`${http}/metrics`)).text()
    expect(metrics).toContain('trimaran_health_status')
    expect(metrics).not.toContain('The health rules failed')

    const { metadataOffset } = await (await fetch(`${http}/status`)).json()
    const checkpoint = () =>
      JSON.parse(readFileSync(join(directory, 'data/.trimaran_quorum'), 'utf8'))
    await expect
      .poll(() => checkpoint().committedOffset, eventually)
      .toBeGreaterThanOrEqual(metadataOffset)
    expect(await probe('exhaustDescriptors')).toBe('EMFILE')
    const request = { groupIds: [''], includeAuthorizedOperations: false }
    expect(await client.request(apis.shareGroupDescribe, 1, request)).toMatchObject({
      groups: [{ errorCode: errorCodes.INVALID_GROUP_ID }],
    })
  },
)
