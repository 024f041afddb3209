/** Binds the REST proxy's port. Everything else is loaded by its first request. */
import { bean } from '@trimaran/common/metrics'
import { proxyService } from '@trimaran/config/http-services'
import { servicePolicy } from '../http-service.lazy.ts'
import type { ServicePolicy } from '../http-service/policy.ts'
import { Responder } from '../http-service/responder.ts'
import {
  type ServiceHandler,
  type ServiceOptions,
  ServiceServer,
} from '../http-service/service-server.ts'

export type NodeProxy = Pick<
  ServiceServer<ServicePolicy, ServiceHandler>,
  'port' | 'stores' | 'close'
>

const style = {
  contentType: 'application/vnd.kafka.v2+json',
  requests: bean('trimaran', 'RestProxy', 'Requests', 'Requests to the REST proxy, by HTTP status'),
}

/** Throws BAD_CONFIG or CANNOT_LISTEN. */
export async function openProxy(options: ServiceOptions): Promise<NodeProxy> {
  const { config, logEvent, metrics } = options
  const policy = servicePolicy(config, proxyService)
  const server = await ServiceServer.open(options, {
    policy,
    responder: new Responder(metrics, style, config.memory.workerBytes.proxy),
    loadHandler: async context => new (await import('./proxy-handler.ts')).ProxyHandler(context),
  })
  const { listener, authListenerName } = policy
  logEvent('info', 'REST proxy listening', { ...listener, port: server.port, authListenerName })
  return server
}
