/**
 * Writes the directories of a stopped Kafka node. test-cluster/features/import/ uses a real Kafka.
 */
import { createHash } from 'node:crypto'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { must, uuidFromBytes } from '@trimaran/common'
import { type KafkaRecord, metadataMessages } from '@trimaran/dump/messages/metadata-messages'
import { formatPartitionMetadata, segmentFileName } from '@trimaran/log/directory/file-names'
import { codecOf, encodeBatch, versionRange, Writer } from '@trimaran/protocol'
import { onTestFinished } from 'vitest'

export const idOf = (name: string): string => uuidFromBytes(createHash('md5').update(name).digest())
export const clusterId = idOf('cluster')
export const firstSegment = segmentFileName(0, 'log')

export function temporaryDirectory(): string {
  const path = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'trimaran-import-')))
  onTestFinished(() => fs.rmSync(path, { recursive: true, force: true }))
  return path
}

export function writeFiles(directory: string, files: Record<string, string | Uint8Array>): void {
  for (const [name, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(directory, name)), { recursive: true })
    fs.writeFileSync(join(directory, name), content)
  }
}

/** The change time also reveals a new hard link, mode or owner. */
export const describeTree = (directory: string): string[] =>
  ['', ...fs.readdirSync(directory, { recursive: true, encoding: 'utf8' })].toSorted().map(name => {
    const { size, ctimeMs } = fs.lstatSync(join(directory, name))
    return `${name} ${size} ${ctimeMs}`
  })

/** Encodes the newest version of a metadata record, with defaults for the omitted fields. */
export function record(kind: KafkaRecord['kind'], fields: object = {}): Uint8Array {
  const [type, schema] = must(
    [...metadataMessages].find(([, { name }]) => name === kind),
    kind,
  )
  const version = versionRange(schema.versions).max
  const defaults = Object.entries(schema.fields).map(([name, { facts }]) => [
    name,
    'fallback' in facts ? facts.fallback : [],
  ])
  const writer = new Writer()
  for (const number of [1, type, version]) writer.uvarint(number)
  codecOf(schema, version).encode(writer, { ...Object.fromEntries(defaults), ...fields })
  return writer.finishAsBytes()
}

export const broker = (brokerId: number, logDirs: string[] = []): Uint8Array =>
  record('RegisterBrokerRecord', {
    brokerId,
    logDirs,
    endPoints: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 0, securityProtocol: 0 }],
  })

/** Returns the records of a topic with one partition. */
export const topic = (name: string, replicas = [1], state: object = {}): Uint8Array[] => [
  record('TopicRecord', { name, topicId: idOf(name) }),
  record('PartitionRecord', {
    topicId: idOf(name),
    replicas,
    isr: replicas,
    leader: replicas[0],
    ...state,
  }),
]

export const config = (
  resourceType: number,
  resourceName: string,
  name: string,
  value: string | null,
): Uint8Array => record('ConfigRecord', { resourceType, resourceName, name, value })

export interface Batch {
  readonly epoch: number
  readonly values: readonly Uint8Array[]
}

export function encodeSegment(batches: readonly Batch[]): Buffer {
  let endOffset = 0
  const encoded = batches.map(({ epoch, values }) => {
    const records = values.map(value => ({ value, timestampMs: Date.now() }))
    const baseOffset = endOffset
    endOffset += records.length
    return encodeBatch({ baseOffset, partitionLeaderEpoch: epoch, records })
  })
  return Buffer.concat(encoded)
}

export function encodeKafkaSnapshot(values: readonly Uint8Array[]): Buffer {
  const records = [{ key: Uint8Array.of(0, 0, 0, 4), value: new Uint8Array(3), timestampMs: 0 }]
  const footer = encodeBatch({ baseOffset: values.length, isControl: true, records })
  return Buffer.concat([encodeSegment([{ epoch: 1, values }]), footer])
}

export const snapshotName = (endOffset: number): string =>
  `${String(endOffset).padStart(20, '0')}-0000000001.checkpoint`

export function formatDirectory(directory: string, nodeId = 1): void {
  writeFiles(directory, {
    'meta.properties': `version=1\ncluster.id=${clusterId}\nnode.id=${nodeId}\ndirectory.id=${idOf(directory)}\n`,
    '.kafka_cleanshutdown': '{"version":0,"brokerEpoch":0}',
  })
}

/** Returns the folder of the log. */
export function writeMetadataLog(
  directory: string,
  batches: readonly Batch[],
  voters = [1],
): string {
  const folder = join(directory, '__cluster_metadata-0')
  const currentVoters = voters.map(voterId => ({ voterId }))
  writeFiles(folder, {
    [firstSegment]: encodeSegment(batches),
    'quorum-state': JSON.stringify({ leaderEpoch: batches.at(-1)?.epoch ?? 0, currentVoters }),
  })
  return folder
}

export function writePartition(directory: string, name: string, values: readonly string[]): void {
  writeFiles(join(directory, `${name}-0`), {
    [firstSegment]: encodeSegment(values.map(each => ({ epoch: 0, values: [Buffer.from(each)] }))),
    'partition.metadata': formatPartitionMetadata(idOf(name)),
  })
}
