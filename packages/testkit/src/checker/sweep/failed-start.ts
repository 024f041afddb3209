import { AsyncLocalStorage, createHook } from 'node:async_hooks'

/** `failure` resolves if the start fails, and is null once it has succeeded. */
const starts = new AsyncLocalStorage<{ failure: Promise<void> | null }>()
const hook = createHook({
  trackPromises: false,
  init: (_id, _type, _triggerId, resource: { unref?(): void }) =>
    void starts.getStore()?.failure?.then(() => resource.unref?.()),
})

/**
 * A process that fails to start exits, so applications rarely clean up after that. In the test's
 * process, their timers and sockets would keep the runner alive. A timer may set another one at any
 * time, so the hook stays enabled.
 */
export function unrefOnFailure<Result>(start: () => Promise<Result>): Promise<Result> {
  const { promise, resolve } = Promise.withResolvers<void>()
  const store: { failure: Promise<void> | null } = { failure: promise }
  hook.enable()
  const starting = starts.run(store, start)
  starting.then(() => (store.failure = null), resolve)
  return starting
}
