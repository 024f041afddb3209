/**
 * The entry point of the reaper, the parent of all commands that one test process runs. It kills
 * them when its IPC channel closes, which also happens if the test process dies from SIGKILL.
 */
import { ProcessTree } from './process-tree.ts'
import type { ReaperRequest, TreeEvent } from './reaper-protocol.ts'

const trees = new Map<string, ProcessTree>()
let isExiting = false

function handle(request: ReaperRequest): void {
  const { id } = request
  if (request.type !== 'spawn') return trees.get(id)?.[request.type]()
  if (isExiting) return
  const emit = (event: TreeEvent): Promise<void> =>
    new Promise(resolve => {
      if (isExiting && event.type === 'error') console.error(`trimaran: ${event.message}`)
      // Sending fails only if the test process has exited, which `disconnect` handles.
      process.send?.({ ...event, id }, undefined, {}, () => resolve())
    })
  const tree = new ProcessTree(id, request.invocation, emit)
  trees.set(id, tree)
  void tree.ended.then(() => trees.delete(id))
}

function exit(): void {
  isExiting = true
  for (const tree of trees.values()) tree.kill()
  void Promise.all([...trees.values()].map(tree => tree.ended)).then(() => process.exit())
}

process.on('message', handle)
for (const event of ['disconnect', 'SIGINT', 'SIGTERM', 'SIGHUP']) process.on(event, exit)
// The test process may have exited before the listener was registered.
if (!process.connected) exit()
