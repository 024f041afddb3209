/** What discovery needs from the node that runs it. */
import type { LogEvent, Random } from '@trimaran/common'
import type { VoterAddress } from '@trimaran/config/listeners'
import type { ServerConfig } from '@trimaran/config/server-config'
import type { ControllerRequests, Image } from '@trimaran/metadata'
import type { RaftDriver } from '@trimaran/raft'
import type { LinkSecurity } from '@trimaran/transport/link-security/open-authenticator'

export interface DiscoveryNode {
  readonly raft: Pick<RaftDriver, 'status' | 'history' | 'isWithdrawn'>
  readonly image: Image
  readonly controllerChannel: {
    request<Kind extends 'describeQuorum' | 'addRaftVoter'>(
      kind: Kind,
      request: ControllerRequests[Kind]['request'],
    ): Promise<ControllerRequests[Kind]['response']>
  }
  whenImage(predicate: (image: Image) => boolean): Promise<void>
}

interface DiscoveryHost {
  readonly node: DiscoveryNode | null
  suggestPeers(peers: readonly VoterAddress[]): void
}

export interface DiscoveryPorts {
  readonly random: Random
  readonly logEvent: LogEvent
  /** Sets what /readyz says that the node waits for, or clears it with null. */
  readonly reportWait: (reason: string | null) => void
  /** Returns null until the node's sockets and storage are open. */
  readonly host: () => DiscoveryHost | null
  /**
   * Returns how a node with this configuration protects its inter-node links.
   * @throws ClusterError BAD_CONFIG if one of its ports would let clients bypass authentication
   */
  readonly requireClosedDoors: (config: ServerConfig) => Promise<{ readonly links: LinkSecurity }>
}
