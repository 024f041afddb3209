import { partitionName, type AssignedPartition } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { parseJsonList } from '@trimaran/admin/reassign-plan'
import { readText } from '../cluster.ts'

/**
 * Reads `{"partitions":[{"topic":"orders","partition":0,…}]}`. Each of `fields` must be an integer.
 */
export function readPartitionsFile<const F extends string>(
  file: string,
  fields: readonly F[] = [],
): (AssignedPartition & Readonly<Record<F, number>>)[] {
  const example = fields.map(field => `,"${field}":1`).join('')
  const invalidFile = (reason: string): CliError =>
    new CliError(
      `${file}: ${reason}. Expected {"partitions":[{"topic":"orders","partition":0${example}}]}.`,
    )
  const list = parseJsonList(readText(file), 'partitions', invalidFile)
  const partitions = list.map((item, index) => {
    const each = (item ?? {}) as Readonly<Record<string, unknown>>
    if (typeof each['topic'] !== 'string') throw invalidFile(`partitions[${index}] has no topic`)
    const wrong = ['partition', ...fields].find(field => !Number.isSafeInteger(each[field]))
    if (wrong !== undefined) throw invalidFile(`${wrong} of partitions[${index}] is not an integer`)
    return each as unknown as AssignedPartition & Record<F, number>
  })
  const names = partitions.map(({ topic, partition }) => partitionName(topic, partition))
  const duplicates = names.filter((name, index) => names.indexOf(name) !== index)
  if (duplicates.length > 0)
    throw new CliError(`${file} contains duplicate topic partitions: ${duplicates.join(',')}`)
  return partitions
}
