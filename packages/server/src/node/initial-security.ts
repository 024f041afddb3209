import { ClusterError, type LogEvent } from '@trimaran/common'
import type { ControllerChannel } from '@trimaran/broker'
import { type Image, type InitialSecurity, securityFormatVersion } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'

interface RunningNode {
  readonly image: Image
  readonly controllerChannel: ControllerChannel
  whenImage(fulfils: (image: Image) => boolean): Promise<void>
}

/**
 * Offers the users and ACLs of the configuration to the controller. The first controller of a new cluster has recorded
 * its own; this is for a cluster that is older than the keys, and for keys that only some nodes have.
 */
export async function offerInitialSecurity(
  node: RunningNode,
  initial: InitialSecurity,
  logEvent: LogEvent,
): Promise<void> {
  const { credentials, acls } = initial
  if (credentials.length + acls.length === 0) return
  const isRecorded = ({ initialized }: Image): boolean =>
    (credentials.length === 0 || initialized.includes('scramCredentials')) &&
    (acls.length === 0 || initialized.includes('acls'))
  await node.whenImage(image => image.formatVersion >= securityFormatVersion)
  while (!isRecorded(node.image)) {
    try {
      const { errorCode, errorMessage } = await node.controllerChannel.request(
        'recordInitialSecurity',
        initial,
      )
      if (errorCode !== errorCodes.NONE) {
        return logEvent('error', 'initial users and ACLs not recorded', { errorCode, errorMessage })
      }
      await node.whenImage(isRecorded)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      // A retriable error has come after the channel's own attempts and its timeout.
      if (!error.retriable || error.code === 'STOPPING') return
    }
  }
  const users = [...new Set(credentials.map(({ name }) => name))]
  logEvent(
    'info',
    'initial users and ACLs are recorded once; later changes of these settings have no effect',
    {
      missingUsers: users.filter(name => !node.image.scramCredentials.has(name)),
    },
  )
}
