/** Applies the table of side doors (doors.ts) to a node's configuration. */
import type { HostPort } from '@trimaran/common'
import { isLoopbackHost } from '@trimaran/config/listeners'
import { badConfig } from '@trimaran/config/notices'
import { hasSecret } from '@trimaran/config/secrets'
import type { ServerConfig } from '@trimaran/config/server-config'
import { formatHostPort } from '@trimaran/transport/grpc-transport'
import {
  dialsPlainControllers,
  findOpenPeers,
  type LinkSecurity,
  loadLinkSecurity,
} from '@trimaran/transport/link-security/open-authenticator'
import { decideDoor, describeDoor } from './doors.ts'
import { assessExposure, type Exposure } from './exposure.ts'
import { secureLinksHint } from './inter-node.ts'
import { finding, type SecurityFinding } from './protection.ts'

export interface ExposureDecision {
  readonly links: LinkSecurity
  readonly exposure: Exposure
  /** The findings that prevent startup. */
  readonly refusals: readonly SecurityFinding[]
}

/** Loads the inter-node credentials, and opens no socket. Throws BAD_CONFIG if they are invalid. */
export async function decideExposure(config: ServerConfig): Promise<ExposureDecision> {
  const loaded = await loadLinkSecurity(config)
  const assessed = assessExposure(config, loaded)
  const reason = findReasonToClose(config, loaded, assessed)
  const links: LinkSecurity = reason === null ? loaded : { kind: 'closed', reason }
  const exposure = reason === null ? assessed : assessExposure(config, links)
  const refusals = exposure.findings.filter(each => decideDoor(each, config.links) === 'refuse')
  return { links, exposure, refusals }
}

function findReasonToClose(
  { links }: ServerConfig,
  loaded: LinkSecurity,
  { findings }: Exposure,
): string | null {
  // A node without a quorum or ZooKeeper needs no links, so any security setting closes them.
  const isAlone = links.peers === 'none' && links.mode === 'auto'
  if (loaded.kind === 'open' && isAlone && links.isAnythingSecured)
    return `this node is secured but has no inter-node credentials; ${secureLinksHint}`
  const door = findings.find(each => decideDoor(each, links) === 'close')
  return door === undefined ? null : `links are closed to avoid this problem: ${describeDoor(door)}`
}

/** Like `decideExposure`, but throws BAD_CONFIG if a door would stay open. */
export async function requireClosedDoors(config: ServerConfig): Promise<ExposureDecision> {
  const decision = await decideExposure(config)
  // Links on two sockets have the same finding twice.
  const byProblem = Map.groupBy(decision.refusals, describeDoor)
  const problems = [...byProblem].map(
    ([problem, findings]) =>
      `${findings.map(({ details }) => String(details['listener'])).join(', ')}: ${problem}`,
  )
  if (problems.length > 0) throw badConfig(problems.join('. '))
  return decision
}

/**
 * Runs before a node binds a port or writes a file. Besides the configuration, it checks the
 * running controllers if this node's file cannot show whether they authenticate links. Otherwise
 * the node would start and never join, and a rolling restart could split the cluster.
 */
export async function checkDoorsBeforeStart(config: ServerConfig): Promise<void> {
  const { links } = await requireClosedDoors(config)
  if (links.kind !== 'secured' || !dependsOnPeerSecurity(config)) return
  const voters = config.voters.filter(({ nodeId }) => nodeId !== config.nodeId)
  const servers = config.bootstrapServers.filter(server => !isOwnAddress(config, server))
  const open = await findOpenPeers([...voters, ...servers], links.methods)
  if (open.length === 0) return
  const addresses = open.map(({ host, port }) => formatHostPort(host, port)).join(', ')
  const message = `the controller at ${addresses} accepts links without authentication, so anyone who can reach it can bypass this node's authentication and ACLs`
  const door = finding('error', 'controller-open', message, openPeerAdvice(config))
  if (decideDoor(door, config.links) === 'refuse') throw badConfig(describeDoor(door))
}

/**
 * Brokers that authenticate each other must keep their credential during a rolling restart, or they
 * cannot replicate with those that have not restarted yet.
 */
export const openPeerAdvice = ({ links }: ServerConfig): SecurityFinding['details'] =>
  links.interBroker.protocol === 'PLAINTEXT'
    ? { hint: secureLinksHint }
    : {
        hint: `${secureLinksHint}, and node.link.secret.fallback=true on the brokers, which restart first`,
        optOut: 'node.link.security=accept',
      }

/** During `start --check`, the process that this configuration will replace responds there. */
const isOwnAddress = ({ roles, nodeAdvertised }: ServerConfig, { host, port }: HostPort): boolean =>
  roles.controller &&
  port === nodeAdvertised.port &&
  (host === nodeAdvertised.host || isLoopbackHost(host))

/** Whether peers with a file that suits Kafka may have open links, which this node would reject. */
export function dependsOnPeerSecurity(config: ServerConfig): boolean {
  const { links, roles, properties } = config
  if (links.mode !== 'auto' || !links.isEnabled || hasSecret(properties, 'node.link.secret'))
    return false
  const mayHavePlainController = !roles.controller && links.controller.protocol === 'PLAINTEXT'
  return (
    links.adminPasswords.length > 0 || (mayHavePlainController && !dialsPlainControllers(config))
  )
}
