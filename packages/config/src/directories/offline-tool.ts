import { reportHungPaths } from '@trimaran/storage/hung-paths'
import { defaultLogDirTimeoutMs } from './log-dirs.ts'

/** Runs a tool that works on a node's directories, and names any path on which it hangs. */
export const runOfflineTool = <T>(tool: () => Promise<T>): Promise<T> =>
  reportHungPaths(tool, defaultLogDirTimeoutMs)
