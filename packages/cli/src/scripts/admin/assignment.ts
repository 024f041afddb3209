import { UsageError } from '@trimaran/common/tool'

/** `1:2,2:3`: the brokers of partition 0, of partition 1 and so on. */
export function parseAssignment(
  text: string | undefined,
): { readonly partitionIndex: number; readonly brokerIds: readonly number[] }[] {
  if (text === undefined || text.trim() === '') return []
  return text.split(',').map((part, partitionIndex) => {
    const brokerIds = part.split(':').map(id => (id.trim() === '' ? Number.NaN : Number(id)))
    if (brokerIds.some(id => !Number.isInteger(id) || id < 0))
      throw new UsageError(`--replica-assignment is written 1:2,2:3, and "${part}" is not.`)
    return { partitionIndex, brokerIds }
  })
}
