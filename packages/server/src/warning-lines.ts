import type { NodeId } from '@trimaran/common'

/** Returns a line for each warning of the nodes. Several nodes often give the same one. */
export function warningLines(
  nodes: readonly { readonly id: NodeId; readonly warnings: readonly string[] }[],
): string[] {
  const told = nodes.flatMap(({ id, warnings }) => warnings.map(text => ({ id, text })))
  return Array.from(
    Map.groupBy(told, each => each.text),
    ([text, same]) => {
      const ids = same.map(({ id }) => id).join(', ')
      return `WARNING of ${same.length === 1 ? 'node' : 'nodes'} ${ids}: ${text}`
    },
  )
}
