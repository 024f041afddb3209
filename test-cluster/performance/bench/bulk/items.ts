/** The commands and library calls that the bulk benchmark measures. */
import { globSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { run as runCommand, Running } from '../../../support/run.ts'
import { poll } from '../client.ts'
import { createLoadTopic } from '../cluster.ts'
import { cpuTimeMs } from '../processes.ts'
import { nodePortCount } from './bulk-node.ts'
import type { BulkRun } from './bulk-run.ts'
import { type lineFormats, schemaTexts } from './orders.ts'

/** Each function returns a CPU time in milliseconds. */
interface Measurements {
  readonly trimaran: () => Promise<number>
  readonly reference?: () => Promise<number>
}

export interface Item {
  /** The usual number of records. */
  readonly size: number
  /** The program that does the same job, if there is one. */
  readonly reference?: 'kcat' | 'Kafka' | 'cp'
  prepare(run: BulkRun): Promise<Measurements>
}

const usualSize = 100_000
/** The size for the items that have a target. */
const targetSize = 500_000
/** The size for items that parse the fields of each record, or acknowledge each one. */
const smallSize = 50_000
const toolsPackage = 'org.apache.kafka.tools'

const produce = (format: keyof typeof lineFormats, flags: string[], kcat?: string[]): Item => ({
  size: usualSize,
  ...(kcat && { reference: 'kcat' }),
  async prepare(run) {
    const node = await run.startNode()
    const topic = await createLoadTopic(node)
    const measure = (command: string[]) =>
      run.measure([...command, '-b', node.bootstrapServers], { input: run.input(format) })
    return {
      trimaran: () => measure(run.trimaran('produce', topic, ...flags)),
      ...(kcat && { reference: () => measure(['kcat', '-P', '-t', topic, ...kcat]) }),
    }
  },
})

const consume = (flags: string[], kcat: (topic: string) => string[]): Item => ({
  size: usualSize,
  reference: 'kcat',
  async prepare(run) {
    const node = await run.startNode()
    const topic = await run.fillTopic(node)
    const measure = (command: string[]) => run.measure(command, { linesMin: run.size })
    const common = ['-e', '-b', node.bootstrapServers]
    return {
      trimaran: () =>
        measure(run.trimaran('consume', topic, '--from-beginning', ...common, ...flags)),
      reference: () => measure(['kcat', '-q', ...common, ...kcat(topic)]),
    }
  },
})

const script = (action: 'producer' | 'consumer'): Item => ({
  size: usualSize,
  reference: 'Kafka',
  async prepare(run) {
    const node = await run.startNode()
    const isProducer = action === 'producer'
    const topic = await (isProducer ? createLoadTopic(node) : run.fillTopic(node))
    const args = ['--bootstrap-server', node.bootstrapServers, '--topic', topic]
    if (!isProducer) args.push('--from-beginning', '--max-messages', String(run.size))
    const options = isProducer ? { input: run.input() } : { linesMin: run.size }
    const className = `${toolsPackage}.${isProducer ? 'ConsoleProducer' : 'consumer.ConsoleConsumer'}`
    return {
      trimaran: () =>
        run.measure(run.trimaran('script', `kafka-console-${action}`, ...args), options),
      reference: () => run.measure([...run.setup.kafkaTool, className, ...args], options),
    }
  },
})

const dumpLog = (printsData: boolean): Item => ({
  size: usualSize,
  reference: 'Kafka',
  async prepare(run) {
    const node = await run.startNode()
    const topic = await run.fillTopic(node, 1)
    await run.stopNode()
    const files = globSync(join(node.dataDirectory, `${topic}-0/*.log`))
    const measure = (command: string[], dataFlag: string) =>
      printsData
        ? run.measure([...command, dataFlag], { linesMin: run.size })
        : run.measure(command)
    return {
      trimaran: () => measure(run.trimaran('dump-log', ...files), '--print-data'),
      reference: () => {
        const tool = [...run.setup.kafkaTool, `${toolsPackage}.DumpLogSegments`]
        return measure([...tool, '--files', files.join()], '--print-data-log')
      },
    }
  },
})

const verify: Item = {
  size: usualSize,
  async prepare(run) {
    const node = await run.startNode()
    const topic = await run.fillTopic(node)
    return { trimaran: () => run.measureWithNode(node, 'verify', topic) }
  },
}

const importNode: Item = {
  size: usualSize,
  reference: 'cp',
  async prepare(run) {
    const source = run.newDirectory()
    const program = join(import.meta.dirname, 'kafka-directory.mjs')
    await run.measure([process.execPath, program, source, String(run.size)])
    return {
      trimaran: () =>
        run.measure(run.trimaran('import', source, '-o', `log.dirs=${run.newDirectory()}`)),
      reference: () => run.measure(['cp', '-r', source, run.newDirectory()]),
    }
  },
}

interface RestorePlan {
  readonly topics: readonly { name: string; partitions: readonly { endOffset: number }[] }[]
}

/** The topic is compacted, because a restore leaves the records of a tiered topic in the bucket. */
const restore: Item = {
  size: usualSize,
  async prepare(run) {
    const settings = {
      'remote.log.storage.system.enable': 'true',
      'rsm.config.storage.root': run.newDirectory(),
      'remote.log.recovery.point.ms': '1000',
    }
    const lost = await run.startNode(settings)
    const topic = await run.fillTopic(lost, 1, { 'cleanup.policy': 'compact' })
    const [, ...planning] = run.trimaran(
      'restore',
      '--dry-run',
      '--json',
      '-b',
      lost.bootstrapServers,
    )
    const isUploaded = async (): Promise<true | null> => {
      // The command fails until the first upload.
      const { code, stdout } = await runCommand(process.execPath, planning)
      const plan = code === 0 ? (JSON.parse(stdout) as RestorePlan) : null
      const planned = plan?.topics.find(({ name }) => name === topic)
      return planned?.partitions[0]?.endOffset === run.size || null
    }
    await poll(`${topic} is in the bucket`, isUploaded, 1000)
    const node = await run.startNode(settings)
    return { trimaran: () => run.measureWithNode(node, 'restore', '--yes') }
  },
}

const schema = (extension: keyof typeof schemaTexts, action: 'encode' | 'decode'): Item => ({
  size: smallSize,
  async prepare(run) {
    const node = await run.startNode({}, true)
    const topic = await createLoadTopic(node)
    const file = join(run.newDirectory(), `order.${extension}`)
    writeFileSync(file, schemaTexts[extension])
    const registry = ['--registry', node.registryUrl]
    await run.measure(run.trimaran('schemas', 'register', `${topic}-value`, file, ...registry))
    const args = [topic, '-b', node.bootstrapServers, ...registry]
    const producing = run.trimaran('produce', ...args, '--value-schema', 'latest')
    const encode = () => run.measure(producing, { input: run.input() })
    if (action === 'encode') return { trimaran: encode }
    await encode()
    const consuming = run.trimaran('consume', ...args, '--from-beginning', '-e', '--decode-values')
    return { trimaran: () => run.measure(consuming, { linesMin: run.size }) }
  },
})

interface SearchEnd {
  readonly pause: string | null
  readonly cursor: string
  readonly records: number
}

/** Searches the whole topic, resuming after each pause. Returns the number of records read. */
async function searchAll(url: string, topic: string, filter: string): Promise<number> {
  let records = 0
  for (let cursor: string | undefined; ;) {
    const response = await fetch(`${url}/api/v1/records/search`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ topic, filter, cursor }),
    })
    const text = await response.text()
    if (!response.ok) throw new Error(`the search failed with ${response.status}: ${text}`)
    const end = JSON.parse(text.trimEnd().split('\n').at(-1) ?? '') as SearchEnd
    records += end.records
    if (end.pause !== 'time' && end.pause !== 'bytes') return records
    cursor = end.cursor
  }
}

/** Measures a standalone console from after its startup. No record matches the filter. */
const search = (filter: string): Item => ({
  size: usualSize,
  async prepare(run) {
    const node = await run.startNode()
    const topic = await run.fillTopic(node)
    const port = String(run.setup.port + nodePortCount)
    const [, ...args] = run.trimaran('console', '--port', port, '-b', node.bootstrapServers)
    const measure = async (server: Running): Promise<number> => {
      const url = await poll('the console listens', async () => {
        server.assertAlive()
        return /http:\/\/[^\s/]+/.exec(server.stdout)?.[0] ?? null
      })
      const pid = must(server.child.pid, 'the process ID of the console')
      const beforeMs = cpuTimeMs(pid)
      const records = await searchAll(url, topic, filter)
      if (records !== run.size) throw new Error(`the search read ${records} of ${run.size} records`)
      return cpuTimeMs(pid) - beforeMs
    }
    return {
      trimaran() {
        const server = new Running(process.execPath, args)
        return measure(server).finally(() => server.kill())
      },
    }
  },
})

const client = (action: 'produce' | 'consume'): Item => ({
  size: action === 'produce' ? usualSize : smallSize,
  async prepare(run) {
    const node = await run.startNode()
    const topic = await (action === 'produce' ? createLoadTopic(node) : run.fillTopic(node))
    const setting = ['--set', 'share.auto.offset.reset=earliest', '-b', node.bootstrapServers]
    if (action === 'consume')
      await run.measure(run.trimaran('configs', 'alter', 'group', topic, ...setting))
    const program = join(import.meta.dirname, 'client-program.mjs')
    const args = [run.setup.packageDirectory, action, node.bootstrapServers, topic]
    return { trimaran: () => run.measure([process.execPath, program, ...args, String(run.size)]) }
  },
})

export const items: ReadonlyMap<string, Item> = new Map([
  ['produce', { ...produce('values', [], []), size: targetSize }],
  ['produce-keys', produce('pairs', ['-k', '='], ['-K', '='])],
  ['produce-json', produce('records', ['-f', 'json'])],
  ['consume', { ...consume([], topic => ['-C', '-t', topic]), size: targetSize }],
  [
    'consume-json',
    { ...consume(['--json'], topic => ['-C', '-t', topic, '-J']), size: targetSize },
  ],
  ['consume-group', consume(['-g', 'a'], topic => ['-o', 'beginning', '-G', 'b', topic])],
  ['console-producer', script('producer')],
  ['console-consumer', script('consumer')],
  ['dump-log', dumpLog(false)],
  ['dump-log-data', dumpLog(true)],
  ['verify', verify],
  ['import', importNode],
  ['restore', restore],
  ['avro-encode', schema('avsc', 'encode')],
  ['avro-decode', schema('avsc', 'decode')],
  ['protobuf-encode', schema('proto', 'encode')],
  ['protobuf-decode', schema('proto', 'decode')],
  ['json-schema-encode', schema('json', 'encode')],
  ['json-schema-decode', schema('json', 'decode')],
  ['search-text', search('refunded')],
  ['search-field', search('value.amount < 0')],
  ['client-produce', client('produce')],
  ['client-share-consume', client('consume')],
])
