/** Reads an entry of a spec's `input`. */
import { validateHeaderName, validateHeaderValue } from 'node:http'
import type { NewTopicOptions } from '../../cluster/options.ts'
import type { NewRecord } from '../../cluster/records/record.ts'
import { defaultPartitions } from './partitioning.ts'
import {
  readCommand,
  readMapping,
  readRecord,
  readRepeated,
  readTopicName,
  readUrl,
  recordsMax,
  topicRecordFields,
  withSerializer,
} from './read-values.ts'
import type { SpecNode } from './spec-node.ts'
import type { Input, InputRecords, Spec, Template } from './spec-types.ts'
import type { TopicSchemas } from './topic-schemas.ts'

function generate(count: SpecNode, template: Template): InputRecords {
  const records = Array.from({ length: count.integer(1, recordsMax) }, (_, at) => template(at + 1))
  return { records, templates: new Map(records.map(record => [record, template])) }
}

function readRecords(
  list: SpecNode,
  read: (entry: SpecNode, n: number | null) => NewRecord,
): InputRecords {
  const templates = new Map<NewRecord, Template>()
  const records = readRepeated(list, (entry, n) => {
    const record = read(entry, n)
    if (n !== null) templates.set(record, later => read(entry, later))
    return record
  })
  return { records, templates }
}

function readTopicRecords(
  data: SpecNode,
  { name: topic, partitions = defaultPartitions }: NewTopicOptions,
  serialize: TopicSchemas['serialize'] | undefined,
): InputRecords {
  if (data.name === 'count')
    return generate(data, n =>
      withSerializer(data, { key: `key-${n}`, value: { id: n } }, serialize),
    )
  return readRecords(data, (entry, n) => {
    const record = readRecord(entry, n, topicRecordFields, serialize)
    if ((record.partition ?? 0) >= partitions)
      entry.fail(`${topic} has no partition ${record.partition}. Set its partitions under topics.`)
    return record
  })
}

function readHttpHeader(header: SpecNode): string {
  const value = header.text()
  try {
    validateHeaderName(header.name)
    validateHeaderValue(header.name, value)
  } catch (error) {
    header.fail(`${(error as Error).message}.`)
  }
  return value
}

export function readInput(
  node: SpecNode,
  topicNamed: (name: string) => NewTopicOptions,
  schemas: Spec['schemas'],
  variables: Readonly<Record<string, string>>,
): Input {
  const { topic, url, command, count, records, method, headers, idempotent } = node.fields([
    'topic',
    'url',
    'command',
    'count',
    'records',
    'method',
    'headers',
    'idempotent',
  ])
  const target = node.exactlyOne({ topic, url, command })
  if (records !== undefined) count?.fail('to repeat a record, move count into that record.')
  const data = node.exactlyOne({ count, records })
  if (target !== url) target.excludes(method, headers)
  if (target === topic) {
    target.excludes(idempotent)
    const name = readTopicName(target)
    return {
      topic: name,
      ...readTopicRecords(data, topicNamed(name), schemas.get(name)?.serialize),
    }
  }
  const fields = target === url ? ['value', 'valueBase64'] : ['value']
  return {
    target:
      target === command
        ? { command: readCommand(target) }
        : {
            url: readUrl(target, variables),
            method: method?.choice(['POST', 'PUT', 'PATCH', 'DELETE']) ?? 'POST',
            headers: readMapping(headers?.entries() ?? [], readHttpHeader),
          },
    ...(data === count
      ? generate(data, n => ({ value: { id: n } }))
      : readRecords(data, (entry, n) => readRecord(entry, n, fields))),
    isIdempotent: idempotent?.boolean() ?? false,
  }
}
