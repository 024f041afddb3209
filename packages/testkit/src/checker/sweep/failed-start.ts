import { AsyncLocalStorage, createHook } from 'node:async_hooks'

/**
 * A process that fails to start exits, so applications rarely clean up after that. In the test's
 * process, their timers and sockets would keep the runner from ever exiting.
 */
export async function unrefOnFailure<Result>(start: () => Promise<Result>): Promise<Result> {
  const context = new AsyncLocalStorage<true>()
  const resources: { unref?(): void }[] = []
  const hook = createHook({
    trackPromises: false,
    init: (_id, _type, _triggerId, resource) => context.getStore() && resources.push(resource),
  }).enable()
  const starting = context.run(true, start).finally(() => hook.disable())
  starting.catch(() => resources.forEach(each => each.unref?.()))
  return starting
}
