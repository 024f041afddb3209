/** Prints the per-item results of admin requests, such as creating several topics. */
import { exitCodes } from '@trimaran/common/tool'
import { printable } from '@trimaran/common/printable'
import { errorCodes } from '@trimaran/protocol'
import { formatKafkaError } from '@trimaran/client'
import { printJson, printLine, printNotice, red } from '@trimaran/terminal/output'
import type { ResponseStatus } from '@trimaran/admin/client'

/**
 * Prints the result of each item, treating `toleratedErrorCode` as success. `successPrefix`
 * precedes the name of a successful item, as in "Created topic". The exit code distinguishes
 * partial from complete failure.
 */
export function reportOutcomes(
  json: boolean | undefined,
  successPrefix: string,
  items: readonly (ResponseStatus & { readonly name: string | null })[],
  toleratedErrorCode: number | null = null,
): void {
  const outcomes = items.map(({ name, errorCode, errorMessage }) => {
    const ok = errorCode === errorCodes.NONE || errorCode === toleratedErrorCode
    return { name: name ?? '', ok, error: ok ? null : formatKafkaError(errorCode, errorMessage) }
  })
  if (json === true) printJson(outcomes)
  else {
    for (const [index, { name, ok, error }] of outcomes.entries()) {
      if (items[index]?.errorCode === toleratedErrorCode)
        printLine(
          `${printable(name)} ${toleratedErrorCode === errorCodes.TOPIC_ALREADY_EXISTS ? 'already exists' : 'does not exist'}; nothing was changed.`,
        )
      else if (ok) printLine(`${successPrefix} ${printable(name)}.`)
      else printNotice(`${red('error:')} ${printable(`${name}: ${error}`)}`)
    }
  }
  const failed = outcomes.filter(({ ok }) => !ok).length
  if (failed > 0)
    process.exitCode = failed === items.length ? exitCodes.failed : exitCodes.partialFailure
}
