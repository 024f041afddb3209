/**
 * DescribeCluster v0–2: returns the cluster id, controller and brokers (KIP-700). v2 can include
 * fenced brokers (KIP-1073).
 *
 * On the controller listener it returns the quorum voters, with the leader as the controller
 * (KIP-919). Requesting controllers from a broker, or brokers from a controller, is
 * MISMATCHED_ENDPOINT_TYPE (INVALID_REQUEST in v0). Any other type is UNSUPPORTED_ENDPOINT_TYPE.
 */
import type { HostPort, NodeId } from '@trimaran/common'
import type { BrokerImage } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { requireClusterAccess, allowAll } from '../access/rules.ts'
import { authorizedOperations, operationsNotRequested } from '../access/caller.ts'
import { clusterView, brokerEndpoint } from '../metadata/topics.ts'
import { handler } from '../dispatch/handler.ts'
import type {
  AdminContext,
  AdminServices,
  HandlerContext,
  RequestOrigin,
} from '../dispatch/context.ts'

type Request = RequestOf<typeof apis.describeCluster>
type Response = ResponseOf<typeof apis.describeCluster>

const endpointTypes = { broker: 1, controller: 2 } as const
type EndpointKind = keyof typeof endpointTypes

export interface QuorumView {
  readonly leaderId: NodeId | null
  readonly voters: readonly (HostPort & { readonly nodeId: NodeId })[]
}

export interface ControllerServices extends AdminServices {
  quorum(): QuorumView
}

export const describeCluster = handler({
  api: apis.describeCluster,
  versions: { min: 0, max: 2 },
  access: allowAll,
  handle: (request, context) => {
    const rejection = checkEndpointType(request, 'broker', context)
    if (rejection !== null) return rejection
    const { brokers, controllerId } = clusterView(context)
    const live = brokers.map(node => ({ ...node, brokerId: node.nodeId, isFenced: false }))
    const all = request.includeFencedBrokers ? [...live, ...fencedBrokers(context)] : live
    return buildResponse(request, context, { controllerId, brokers: all })
  },
  errorResponse: failed,
})

export const describeControllers = handler({
  api: apis.describeCluster,
  versions: { min: 0, max: 2 },
  // Kafka also requires ALTER on the controller listener.
  access: requireClusterAccess('alter'),
  handle: (request, context: ControllerServices & RequestOrigin) => {
    const rejection = checkEndpointType(request, 'controller', context)
    if (rejection !== null) return rejection
    const { leaderId, voters } = context.quorum()
    const brokers = voters.map(({ nodeId, host, port }) => ({
      brokerId: nodeId,
      host,
      port,
      rack: null,
      isFenced: false,
    }))
    return buildResponse(request, context, { controllerId: leaderId ?? -1, brokers })
  },
  errorResponse: failed,
})

const buildResponse = (
  { endpointType, includeClusterAuthorizedOperations }: Request,
  { clusterId, caller }: AdminContext,
  nodes: Pick<Response, 'controllerId' | 'brokers'>,
): Response => ({
  errorCode: errorCodes.NONE,
  errorMessage: null,
  endpointType,
  clusterId,
  ...nodes,
  clusterAuthorizedOperations: includeClusterAuthorizedOperations
    ? authorizedOperations(caller, 'cluster')
    : operationsNotRequested,
})

/** Returns null if the request is for this endpoint type. */
function checkEndpointType(
  request: Request,
  localKind: EndpointKind,
  { clusterId }: AdminContext,
): Response | null {
  const { endpointType } = request
  if (endpointType === endpointTypes[localKind]) return null
  const other = localKind === 'broker' ? 'controller' : 'broker'
  const isOther = endpointType === endpointTypes[other]
  return {
    ...failed(
      request,
      isOther ? errorCodes.MISMATCHED_ENDPOINT_TYPE : errorCodes.UNSUPPORTED_ENDPOINT_TYPE,
    ),
    errorMessage: isOther
      ? `The request was sent to a ${localKind} endpoint, but it requires a ${other} endpoint.`
      : `Unsupported endpoint type ${endpointType}`,
    endpointType: endpointTypes.broker,
    clusterId,
  }
}

function failed({ endpointType }: Request, errorCode: number): Response {
  return {
    errorCode,
    errorMessage: null,
    endpointType,
    clusterId: '',
    controllerId: -1,
    brokers: [],
    clusterAuthorizedOperations: operationsNotRequested,
  }
}

function fencedBrokers(
  context: HandlerContext,
): { brokerId: number; host: string; port: number; rack: string | null; isFenced: boolean }[] {
  const { listenerName } = context.connection
  return [...context.image().brokers.values()]
    .filter((broker: BrokerImage) => broker.fenced)
    .sort((a, b) => a.id - b.id)
    .flatMap(broker => {
      const node = brokerEndpoint(context.image(), broker.id, listenerName)
      if (node === undefined) return []
      const { host, port, rack } = node
      return [{ brokerId: broker.id, host, port, rack, isFenced: true }]
    })
}
