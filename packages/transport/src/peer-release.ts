/** Which releases can run in one cluster with this one. */
import type { NodeId } from '@trimaran/common'
import { productVersion } from '@trimaran/common/tool'
import type { Hello } from './rpc/envelope.ts'
import { olderReleaseText } from './rpc/rejections.ts'

/**
 * A rolling upgrade is only from this release, so no code handles the messages of older ones. A
 * newer peer is accepted, because it applies its own limit.
 */
export const previousRelease = '0.7.0'

/** Compares the major and minor version, because patch releases do not change the protocol. */
export function isOlderThanPrevious(release: string): boolean {
  const [major = 0, minor = 0] = release.split('.').map(Number)
  const [previousMajor = 0, previousMinor = 0] = previousRelease.split('.').map(Number)
  return !(major > previousMajor || (major === previousMajor && minor >= previousMinor))
}

export const upgradeAdvice = `upgrade all nodes to ${previousRelease} first, or stop all nodes and upgrade them together; see docs/operate/upgrades.md`

/** The reason for rejecting a node that is too old. Both nodes log it. */
export const olderReleaseReason = (peer: string, local: string): string =>
  `${peer} ${olderReleaseText} ${previousRelease}, and cannot be in one cluster with ${local}, which runs ${productVersion}; ${upgradeAdvice}`

/**
 * Returns the reason to reject the sender of a Hello for its release, or null. Release 0.7.0 sends
 * none, but is the first to report the setting below, whatever its value. The metadata format would
 * identify it too, but a node reports that only in messages that follow the Hello.
 */
export function releaseRejectionReason(hello: Hello, localNodeId: NodeId): string | null {
  const isTooOld =
    hello.release === ''
      ? !hello.controllerSettings.some(({ key }) => key === 'leader.failover.balance.enable')
      : isOlderThanPrevious(hello.release)
  return isTooOld ? olderReleaseReason(`node ${hello.nodeId}`, `node ${localNodeId}`) : null
}
