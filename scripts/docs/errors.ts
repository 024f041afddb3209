import { errorCodes, errorInfo } from '../../packages/common/src/errors/error-codes.ts'
import { clusterErrorCodes } from '../../packages/common/src/errors/errors.ts'
import { code, escapeText, readSource, type Regions, table, yesNo } from './markdown.ts'

export function errorRegions(): Regions {
  const source = readSource('packages/common/src/errors/errors.ts')
  const cluster = Object.entries(clusterErrorCodes).map(([name, { retriable }]) => {
    const comment = new RegExp(`/\\*\\* (.+) \\*/\\s+${name}:`).exec(source)?.[1]
    if (comment === undefined) throw new Error(`${name} needs a one-line doc comment`)
    return [code(name), yesNo(retriable), comment]
  })
  const kafka = Object.values(errorCodes).map(number => {
    const { name, retriable, text } = errorInfo(number)
    return [String(number), code(name), yesNo(retriable), escapeText(text)]
  })
  return {
    cluster: table(['Code', 'Retriable', 'Description'], cluster),
    kafka: table(['Code', 'Name', 'Retriable', 'Default message'], kafka),
  }
}
