import type { ConnectionContext } from '../connection.ts'

/** A produce whose batches are in the log or refused. The wrapper keeps later produces from waiting for the replicas. */
export interface Appended<T> {
  readonly response: Promise<T>
}

/**
 * Keeps the produces of one connection in order. While one waits for a thread or a coordinator, the later ones wait behind it.
 * `append` is called at once if none waits. The listener's limits per connection bound what can wait here.
 */
export function inConnectionOrder<T>(
  connection: ConnectionContext,
  append: () => Appended<T> | Promise<Appended<T>>,
): Promise<T> {
  const appended = connection.pendingProduce?.then(append) ?? append()
  if (!(appended instanceof Promise)) return appended.response
  const clear = (): void => {
    if (connection.pendingProduce === pending) connection.pendingProduce = undefined
  }
  const pending = appended.then(clear, clear)
  connection.pendingProduce = pending
  return appended.then(({ response }) => response)
}
