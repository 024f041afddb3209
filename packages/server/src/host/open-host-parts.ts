/** Opens the parts of a node host that depend only on its options. */
import { must, randomUuid, namedLogger } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { ObjectStoreConfig } from '@trimaran/config/object-store-config'
import { Settings } from '@trimaran/metadata'
import { isLoopback } from '@trimaran/security/origin-checks'
import { authorizerDigest } from '@trimaran/transport/authorizer-digest'
import { requireClosedDoors } from '../exposure/decide.ts'
import { type ExposedSocket, logExposure } from '../exposure/exposure.ts'
import { secureLinksHint } from '../exposure/inter-node.ts'
import { type KnownBrokers, rejectsRemoteLinks } from '../exposure/strangers.ts'
import { LinkTiming } from '@trimaran/transport/link-state/link-timing'
import { GrpcLinks } from '@trimaran/transport/grpc-links'
import type { LinkAuthenticator } from '@trimaran/transport/link-security/link-authenticator'
import { openLinkAuthenticator } from '@trimaran/transport/link-security/open-authenticator'
import { KafkaListener } from '@trimaran/listener/kafka-listener'
import { RateLimitedLogger } from '@trimaran/listener/rate-limited-logger'
import type { SaslListeners } from '@trimaran/listener/sasl-listeners'
import { readControllerSettings } from '@trimaran/transport/controller-settings'
import { type CopyGuardHandle } from '../copy-detection/open-copy-guard.ts'
import type { NodeHostOptions } from '../node-host.ts'

export async function openStore(
  store: ObjectStoreConfig,
  { config: { memory }, logEvent }: NodeHostOptions,
): Promise<ObjectStore> {
  const shareBytes = memory.limitBytes === Infinity ? Infinity : memory.workerBytes.objectStore
  const { openObjectStore } = await import('@trimaran/object-store/open-store')
  return openObjectStore(store, shareBytes, namedLogger(logEvent, 'tiering'))
}

export async function openConfiguredObjectStore(
  options: NodeHostOptions,
): Promise<ObjectStore | undefined> {
  const { config, logEvent } = options
  if (!config.objectStore) return undefined
  const store = options.objectStore ?? (await openStore(config.objectStore, options))
  logEvent('info', 'tiered storage enabled', { location: store.location })
  return store
}

export async function openSasl(options: NodeHostOptions): Promise<SaslListeners | null> {
  const { config, clock, faults } = options
  if (config.sasl.size === 0) return null
  const logEvent = namedLogger(options.logEvent, 'network')
  const loaded = await import('@trimaran/listener/sasl-listeners')
  return loaded.SaslListeners.open({ config, clock: faults?.clock ?? clock, logEvent })
}

export interface OpenExposure {
  readonly authenticator: LinkAuthenticator | null
  readonly sockets: readonly ExposedSocket[]
}

export async function openExposure({ config, logEvent }: NodeHostOptions): Promise<OpenExposure> {
  const { links: security, exposure } = await requireClosedDoors(config)
  logExposure(exposure, logEvent)
  return {
    authenticator: await openLinkAuthenticator(config, namedLogger(logEvent, 'links'), security),
    sockets: exposure.sockets,
  }
}

export function openLinks(
  { config, clusterId, clock, random, logEvent }: NodeHostOptions,
  listener: KafkaListener,
  { authenticator, sockets, knownBrokers }: OpenExposure & { knownBrokers: () => KnownBrokers },
  copyGuard: Promise<CopyGuardHandle | null>,
): Promise<GrpcLinks> {
  const listen = must(
    sockets.find(({ role }) => role === 'inter-node'),
    'the inter-node socket is missing',
  )
  const servesKafka = listen.services.some(({ service }) => service === 'kafka')
  const rejections = new RateLimitedLogger(namedLogger(logEvent, 'links'), () =>
    clock.monotonicMs(),
  )
  return GrpcLinks.open({
    clock,
    timing: new LinkTiming(new Settings(config.properties)),
    clusterId,
    nodeId: config.nodeId,
    incarnationId: randomUuid(random),
    listen,
    expectsPeers:
      config.bootstrapServers.length > 0 ||
      config.voters.some(({ nodeId }) => nodeId !== config.nodeId),
    clients: socket => listener.accept(socket, servesKafka ? listen.name : null),
    admitsPlaintext: ({ remoteAddress }) => {
      if (isLoopback(remoteAddress)) return true
      const known = knownBrokers()
      if (!rejectsRemoteLinks(config, known)) return true
      // This may be a member, which connects again.
      if (!known.isComplete) return false
      rejections.warn('rejected an unauthenticated link from another machine', '', {
        remoteAddress,
        hint: secureLinksHint,
      })
      return false
    },
    advertised: config.nodeAdvertised,
    addressOverrides: config.testPeerAddresses,
    authenticator,
    copyGuard: copyGuard.then(opened => opened?.guard ?? null),
    authorizerDigest: authorizerDigest(config.properties),
    controllerSettings: readControllerSettings(config.properties),
    logEvent: namedLogger(logEvent, 'links'),
  })
}
