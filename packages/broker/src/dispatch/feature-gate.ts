/** The APIs of a modern group type return UNSUPPORTED_VERSION while its feature is disabled. */
import {
  featureLevelOf,
  groupsFormatVersion,
  type Image,
  type ToggleableFeature,
  untilAllAreUpgraded,
} from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import type { HandlerContext } from './context.ts'
import type { Handler } from './handler.ts'

const consumerApis = [apis.consumerGroupHeartbeat, apis.consumerGroupDescribe]
const streamsApis = [apis.streamsGroupHeartbeat, apis.streamsGroupDescribe]
const shareApis = [
  apis.shareGroupHeartbeat,
  apis.shareGroupDescribe,
  apis.shareFetch,
  apis.shareAcknowledge,
  apis.describeShareGroupOffsets,
  apis.alterShareGroupOffsets,
  apis.deleteShareGroupOffsets,
]

function featureDisabledReason(
  image: Image,
  feature: ToggleableFeature,
  subject: string,
): string | null {
  if (featureLevelOf(image, feature) > 0) return null
  return image.formatVersion < groupsFormatVersion
    ? `${subject} is disabled ${untilAllAreUpgraded}.`
    : `${subject} is disabled. Enable it with kafka-features upgrade --feature ${feature}=1.`
}

const rebalanceProtocolGate =
  (protocol: 'consumer' | 'streams', feature: ToggleableFeature) =>
  (context: HandlerContext): string | null => {
    const subject = `The ${protocol} protocol`
    if (context.config.rebalanceProtocols.includes(protocol))
      return featureDisabledReason(context.image(), feature, subject)
    return `${subject} is not listed in group.coordinator.rebalance.protocols on broker ${context.nodeId}.`
  }

const gates = [
  { gated: consumerApis, disabledReason: rebalanceProtocolGate('consumer', 'group.version') },
  { gated: streamsApis, disabledReason: rebalanceProtocolGate('streams', 'streams.version') },
  {
    gated: shareApis,
    disabledReason: (context: HandlerContext) =>
      featureDisabledReason(context.image(), 'share.version', 'The share protocol'),
  },
]

/** Returns the handler unchanged if its API does not depend on a feature. */
export function withFeatureGate(handler: Handler): Handler {
  const gate = gates.find(({ gated }) => gated.some(({ key }) => key === handler.api.key))
  if (gate === undefined) return handler
  const { disabledReason } = gate
  return {
    ...handler,
    handle: (request, context) => {
      const errorMessage = disabledReason(context)
      if (errorMessage === null) return handler.handle(request, context)
      const { UNSUPPORTED_VERSION } = errorCodes
      const response = handler.errorResponse(request as never, UNSUPPORTED_VERSION, context.image())
      // A response has its error either at the top or in each of its groups.
      const { groups } = response as { readonly groups?: readonly object[] }
      if (groups === undefined) return { ...(response as object), errorMessage }
      return { groups: groups.map(group => ({ ...group, errorMessage })) }
    },
  }
}
