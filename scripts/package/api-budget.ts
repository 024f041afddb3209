/**
 * Keeps the public API small. One exported class that mentions an internal type publishes
 * everything which that type can reach, and no review of the sources shows this.
 */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** A name counts once for each entry point that exports it. */
const exportCountMax = 150
const typeLineCountMax = 11_000

/** Reads the type declarations of the built package, by file name. */
export const readDeclarations = (directory: string): Map<string, string> =>
  new Map(
    globSync('*.d.{ts,cts}', { cwd: directory }).map(file => [
      file,
      readFileSync(join(directory, file), 'utf8'),
    ]),
  )

export function apiBudgetProblems(
  exportCount: number,
  declarations: ReadonlyMap<string, string>,
): string[] {
  const problems: string[] = []
  if (exportCount > exportCountMax)
    problems.push(
      `the package has ${exportCount} exports, and the limit is ${exportCountMax}; export from packages/trimaran/src only what the manual teaches`,
    )
  const lineCount = [...declarations.values()].join('').split('\n').length - 1
  if (lineCount > typeLineCountMax)
    problems.push(
      `the published types have ${lineCount} lines, and the limit is ${typeLineCountMax}; look in generated/*.d.ts for an export that refers to an internal type`,
    )
  for (const [file, text] of declarations)
    if (/@deprecated\b/.test(text))
      problems.push(
        `generated/${file} has a deprecated member; delete it, and add an upgrade step if the manual taught it`,
      )
  return problems
}
