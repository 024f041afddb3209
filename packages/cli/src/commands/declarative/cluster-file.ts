/** Reads the cluster file of `diff` and `apply`, and shortens long lists of problems. */
import { parseClusterFile, type ParsedFile } from '@trimaran/admin/declarative/yaml-file'
import { printable } from '@trimaran/common/printable'
import { printWarning } from '@trimaran/terminal/output'
import { readText } from '@trimaran/terminal/read-text'

/** One mistake can affect thousands of items. */
const listedMax = 20

/** Returns the first items, followed by the number of the others. */
export const abbreviate = (items: readonly string[]): readonly string[] =>
  items.length <= listedMax
    ? items
    : [...items.slice(0, listedMax), `and ${items.length - listedMax} more`]

export function printWarnings(warnings: readonly string[]): void {
  for (const warning of abbreviate(warnings)) printWarning(warning)
}

/** Also prints the file's warnings. */
export function readClusterFile(fileName: string): ParsedFile {
  const file = parseClusterFile(fileName, readText(fileName))
  printWarnings(
    file.desired.warnings.map(({ path, message }) => printable(`${file.locate(path)}: ${message}`)),
  )
  return file
}
