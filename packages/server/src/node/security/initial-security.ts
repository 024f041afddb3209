import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterError, type LogEvent } from '@trimaran/common'
import type { ControllerChannel } from '@trimaran/broker'
import {
  type CallOutcome,
  type Image,
  type InitialSecurity,
  securityFormatVersion,
  parseAuthorizerSettings,
  standardAuthorizer,
} from '@trimaran/metadata'
import { errorCodes, hasSubnet } from '@trimaran/protocol'
import { isLockedDown } from '@trimaran/quorum-recovery/recovery-lockdown'

interface RunningNode {
  readonly image: Image
  readonly controllerChannel: ControllerChannel
  whenImage(predicate: (image: Image) => boolean): Promise<void>
}

/**
 * Sends the configured initial users and ACLs to the controller. The first controller of a new
 * cluster records those in its own configuration. This function covers existing clusters that add
 * the settings later, and settings that only some nodes have.
 */
export async function offerInitialSecurity(
  node: RunningNode,
  initial: InitialSecurity,
  logEvent: LogEvent,
  properties: ReadonlyMap<string, string> = new Map(),
): Promise<void> {
  const { credentials, acls } = initial
  if (credentials.length + acls.length === 0) return
  const isRecorded = ({ initialized }: Image): boolean =>
    (credentials.length === 0 || initialized.includes('scramCredentials')) &&
    (acls.length === 0 || initialized.includes('acls'))
  await node.whenImage(image => image.formatVersion >= securityFormatVersion)
  const offer = isLockedDown(node.image) ? offerInLockdown(initial, properties, logEvent) : initial
  if (offer === null) return
  while (!isRecorded(node.image)) {
    try {
      const { errorCode, errorMessage } = await record(node, offer, logEvent)
      if (errorCode !== errorCodes.NONE) {
        return logEvent('error', 'initial users and ACLs not recorded', { errorCode, errorMessage })
      }
      await node.whenImage(isRecorded)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      // The channel has already retried until its timeout. Start over only if the error is
      // retriable.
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

const upgradeRetryMs = 5000

/** With subnets, this waits until the cluster can adopt the metadata format that they need. */
async function record(
  { controllerChannel }: RunningNode,
  offer: InitialSecurity,
  logEvent: LogEvent,
): Promise<CallOutcome> {
  const send = () => controllerChannel.request('recordInitialSecurity', offer)
  if (!offer.acls.some(hasSubnet)) return send()
  for (let attempt = 0; ; attempt++) {
    const outcome = await send()
    if (outcome.errorCode !== errorCodes.UNSUPPORTED_VERSION) return outcome
    if (attempt === 0)
      logEvent('warn', 'initial users and ACLs are waiting for support of subnets', {
        reason: outcome.errorMessage,
      })
    await sleep(upgradeRetryMs, undefined, { ref: false })
  }
}

/**
 * Returns the initial users to record while a quorum recovery has restricted access to super users.
 * The lost metadata may have deleted any configured user, so only super users are recreated.
 * Returns null if no super user is configured: initial users are recorded only once, and the
 * operator must still be able to add one.
 */
function offerInLockdown(
  { credentials }: InitialSecurity,
  properties: ReadonlyMap<string, string>,
  logEvent: LogEvent,
): InitialSecurity | null {
  const withAuthorizer = new Map(properties).set('authorizer.class.name', standardAuthorizer)
  const superUsers = parseAuthorizerSettings(withAuthorizer)?.superUsers ?? new Set()
  logEvent('warn', 'initial users and ACLs are not applied again after a quorum recovery', {
    hint: 'only the users in super.users are recreated; authenticate as one of them and create the others',
  })
  if (superUsers.size === 0) return null
  return { credentials: credentials.filter(({ name }) => superUsers.has(`User:${name}`)), acls: [] }
}
