/**
 * Returns the URL of a sibling module to run as a child process or worker thread. It keeps the
 * caller's extension: TypeScript in the repository, JavaScript in the package. Start it with an
 * empty `execArgv`, because inherited options such as `--input-type` would make it fail.
 */
export const siblingModuleUrl = ({ url }: { readonly url: string }, name: string): string =>
  url.replace(/[^/]+(\.\w+)$/, `${name}$1`)
