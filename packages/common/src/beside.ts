/**
 * Returns the URL of a module that runs in a process or a thread of its own. It stands beside the module that starts
 * it, as TypeScript in the repository and as JavaScript in the package. Start it with an empty `execArgv`: it would fail
 * with options of this process such as `--input-type`.
 */
export const beside = ({ url }: { readonly url: string }, name: string): string =>
  url.replace(/[^/]+(\.\w+)$/, `${name}$1`)
