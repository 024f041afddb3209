import type { ConnectionContext } from '../connection.ts'

/** A produce whose batches are in the log or refused. The wrapper keeps the gate from waiting for the replicas. */
export interface Appended<T> {
  readonly answer: Promise<T>
}

/**
 * Keeps the produces of one connection in order. While one waits for a coordinator, the later ones wait behind it.
 * `append` is called at once if none waits. The listener's limits per connection bound what can wait here.
 */
export function throughGate<T>(
  connection: ConnectionContext,
  append: () => Appended<T> | Promise<Appended<T>>,
): Promise<T> {
  const appended = connection.produceGate?.then(append) ?? append()
  if (!(appended instanceof Promise)) return appended.answer
  const open = (): void => {
    if (connection.produceGate === gate) connection.produceGate = undefined
  }
  const gate = appended.then(open, open)
  connection.produceGate = gate
  return appended.then(({ answer }) => answer)
}
