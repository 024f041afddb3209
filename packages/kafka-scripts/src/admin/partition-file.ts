import { partitionName, type AssignedPartition } from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'
import { listIn } from '@trimaran/admin/reassign-plan'
import { readText } from '../cluster.ts'

/**
 * Reads `{"partitions":[{"topic":"orders","partition":0,…}]}`. Each of `fields` must be an integer.
 */
export function partitionsIn<const F extends string>(
  file: string,
  fields: readonly F[] = [],
): (AssignedPartition & Readonly<Record<F, number>>)[] {
  const example = fields.map(field => `,"${field}":1`).join('')
  const bad = (why: string): CliError =>
    new CliError(
      `${file}: ${why}. Expected {"partitions":[{"topic":"orders","partition":0${example}}]}.`,
    )
  const list = listIn(readText(file), 'partitions', bad)
  const partitions = list.map((item, at) => {
    const each = (item ?? {}) as Readonly<Record<string, unknown>>
    if (typeof each['topic'] !== 'string') throw bad(`partitions[${at}] has no topic`)
    const wrong = ['partition', ...fields].find(field => !Number.isSafeInteger(each[field]))
    if (wrong !== undefined) throw bad(`${wrong} of partitions[${at}] is not an integer`)
    return each as unknown as AssignedPartition & Record<F, number>
  })
  const names = partitions.map(({ topic, partition }) => partitionName(topic, partition))
  const twice = names.filter((name, at) => names.indexOf(name) !== at)
  if (twice.length > 0)
    throw new CliError(`${file} contains duplicate topic partitions: ${twice.join(',')}`)
  return partitions
}
