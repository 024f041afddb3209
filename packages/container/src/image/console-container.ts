import type { Variables } from './environment.ts'
import { markImageConsole } from './health.ts'
import { imageOwner } from './owner.ts'

const ofCmak = /^(?:ZK_HOSTS|KAFKA_MANAGER_\w+)$/
const ofNode =
  /^(?:CLUSTER_ID|KAFKA_(?:CFG_\w+|NODE_ID|BROKER_ID|PROCESS_ROLES|LISTENERS|ADVERTISED_\w+|ZOOKEEPER_CONNECT|LOG_DIRS))$/

/** Returns true for the service of CMAK in a compose file. A file of variables that nodes share with it has theirs too. */
export function standsForCmak(variables: Variables): boolean {
  const names = Object.keys(variables)
  return names.some(name => ofCmak.test(name)) && !names.some(name => ofNode.test(name))
}

/** Makes this process the console of its container, which needs none of root's rights. */
export function prepareImageConsole(given: Variables): void {
  Object.assign(process.env, given)
  markImageConsole()
  if (process.getuid?.() !== 0) return
  try {
    process.setgroups?.([imageOwner.gid])
    process.setgid?.(imageOwner.gid)
    process.setuid?.(imageOwner.uid)
  } catch {
    // A root that may not do this has lost its other rights too.
  }
}
