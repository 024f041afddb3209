import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** When this resolves, all unreferenced objects are gone and every WeakRef to one is empty. */
export async function collectGarbage(): Promise<void> {
  // A WeakRef keeps its target alive until the end of the event loop iteration that created or
  // dereferenced it.
  await setImmediate()
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as NodeJS.GCFunction
  setFlagsFromString('--no-expose-gc')
  collect()
}
