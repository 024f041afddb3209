import { parse } from 'node:path'

/**
 * Formats a path for a config provider reference, in which a colon ends the path. On Windows, it
 * makes the path's drive the current one, so that the drive letter can be omitted.
 */
export function useProviderPath(path: string): string {
  if (process.platform !== 'win32') return path
  process.chdir(parse(path).root)
  return path.slice('C:'.length).replaceAll('\\', '/')
}
