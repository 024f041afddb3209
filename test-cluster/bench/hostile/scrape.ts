/** Reads the /metrics of nodes and adds up their series. */
import { fetchText } from '@trimaran/local-cluster/processes/node-status'
import { must } from '@trimaran/common'

const timeoutMs = 60_000

export const metricsOf = async (node: { readonly httpPort: number }): Promise<string> =>
  must(
    await fetchText(node, '/metrics', timeoutMs),
    `cannot scrape metrics on port ${node.httpPort}`,
  )

/**
 * Returns the sum of a series over all of its lines that have these labels. Null means that there
 * is no such line.
 */
export function valueOf(text: string, name: string, labels: readonly string[] = []): number | null {
  let sum: number | null = null
  for (const line of text.split('\n')) {
    if (!line.startsWith(name)) continue
    const [, braces = '', value] = /^(?:\{(.*)\})? (\S+)$/.exec(line.slice(name.length)) ?? []
    if (value === undefined || !labels.every(label => braces.includes(label))) continue
    sum = (sum ?? 0) + Number(value)
  }
  return sum
}
