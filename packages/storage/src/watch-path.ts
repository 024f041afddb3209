/** Separate from `hung-paths.ts`, so that code which a node can load does not import that. */
type PathWatcher = <T>(path: string, work: Promise<T>) => Promise<T>

let watcher: PathWatcher | null = null

export function setPathWatcher(next: PathWatcher | null): void {
  watcher = next
}

/** Lets an offline tool report a hang of I/O that bypasses `node:fs`, such as LevelDB's. */
export const watchPath = <T>(path: string, work: Promise<T>): Promise<T> =>
  watcher?.(path, work) ?? work
