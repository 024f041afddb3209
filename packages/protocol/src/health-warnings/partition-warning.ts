/**
 * Health warnings that name partitions. Nodes report warnings as plain strings, so the redaction
 * for users who may not describe every topic has to match the text.
 */
import { formatList } from '@trimaran/common/format'

const namesMax = 10
const marker = ' Affected partitions: '

export function warningWithPartitions(text: string, names: readonly string[]): string {
  const omitted = names.length > namesMax ? [`${names.length - namesMax} more`] : []
  return `${text}${marker}${formatList([...names.slice(0, namesMax), ...omitted])}.`
}

export const redactWarningPartitions = (warnings: readonly string[]): string[] =>
  warnings.map(text => text.split(marker, 1)[0] ?? '')
