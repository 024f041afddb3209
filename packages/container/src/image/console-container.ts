/**
 * Runs the image as a standalone web console, so that it can replace a CMAK (Kafka Manager)
 * container.
 */
import type { EnvironmentVariables } from './environment.ts'
import { markContainerService } from './health.ts'
import { containerUser } from './ownership.ts'

const cmakVariable = /^(?:ZK_HOSTS|KAFKA_MANAGER_\w+)$/
const nodeVariable =
  /^(?:CLUSTER_ID|KAFKA_(?:CFG_\w+|NODE_ID|BROKER_ID|PROCESS_ROLES|LISTENERS|ADVERTISED_\w+|ZOOKEEPER_CONNECT|LOG_DIRS))$/

/**
 * Returns true if the environment is that of a CMAK service. Node variables take precedence,
 * because nodes may share an env file with CMAK.
 */
export function isCmakEnvironment(variables: EnvironmentVariables): boolean {
  const names = Object.keys(variables)
  return names.some(name => cmakVariable.test(name)) && !names.some(name => nodeVariable.test(name))
}

/**
 * Prepares this process to run as the container's console or test server, and drops root.
 */
export function prepareContainerService(assignments: EnvironmentVariables): void {
  Object.assign(process.env, assignments)
  markContainerService()
  if (process.getuid?.() !== 0) return
  try {
    process.setgroups?.([containerUser.gid])
    process.setgid?.(containerUser.gid)
    process.setuid?.(containerUser.uid)
  } catch {
    // A root user that cannot change its ids has no capabilities left to drop.
  }
}
