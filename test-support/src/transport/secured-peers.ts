import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { loadConfig } from '../../../packages/config/src/server-config.ts'
import { openLinkAuthenticator } from '../../../packages/transport/src/link-security/open-authenticator.ts'
import { frame, peer, type Peer } from './peers.ts'

export const authority = createCertificateAuthority()
export const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}

/**
 * Returns the keys of a PEM key store with a new certificate, and of a trust store with the
 * authority.
 */
export function stores(subject, options = {}, issuer = authority) {
  const { key, certificate } = issueCertificate(issuer ?? undefined, {
    subject,
    hosts: ['127.0.0.1'],
    ...options,
  })
  return {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': certificate + (options.chain ?? ''),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': authority.certificate,
  }
}

export const protocols = (interBroker, controller = 'PLAINTEXT', clients = 'PLAINTEXT') => ({
  'listener.security.protocol.map': `INNER:${interBroker},CONTROLLER:${controller},CLIENT:${clients}`,
})

/**
 * Returns the settings with which a broker authenticates as `user` on the listener, and accepts
 * `users` there.
 */
export function login(user, users, listener = 'inner') {
  const listed = Object.entries(users).map(([name, password]) => `user_${name}="${password}"`)
  const own = user === null ? '' : `username="${user}" password="${users[user]}"`
  return {
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    [`listener.name.${listener}.plain.sasl.jaas.config`]: `org.apache.kafka.common.security.plain.PlainLoginModule required ${own} ${listed.join(' ')};`,
  }
}

/**
 * Returns the configuration of a node of three voters, or with the id 4 or more of a node that is
 * only a broker.
 */
export const configOf = (nodeId, { environment, ...settings }) =>
  loadConfig({
    environment,
    overrides: {
      'node.id': String(nodeId),
      'controller.quorum.voters': '1@127.0.0.1:1,2@127.0.0.1:2,3@127.0.0.1:3',
      'controller.listener.names': 'CONTROLLER',
      'inter.broker.listener.name': 'INNER',
      listeners: `CLIENT://:0,INNER://:0${nodeId < 4 ? ',CONTROLLER://:0' : ''}`,
      ...protocols('PLAINTEXT'),
      ...settings,
    },
  })

export const controllerOnly = { 'process.roles': 'controller', listeners: 'CONTROLLER://:0' }

export async function node(nodeId, settings, options = {}) {
  let authenticator
  const open = async logEvent =>
    (authenticator = await openLinkAuthenticator(configOf(nodeId, settings), logEvent))
  const opened = await peer(nodeId, { ...options, authenticator: open })
  return { ...opened, nodeId, authenticator }
}

/**
 * Lets `from` dial. Resolves with `linked` once a frame has gone each way, or with the rejection
 * reason.
 */
export async function dial(from, to, port = to.port): Promise<string> {
  const outcome = Promise.race([from.next(`reachable ${to.nodeId}`), from.next('link refused')])
  from.links.learn({ nodeId: to.nodeId, host: '127.0.0.1', port })
  from.links.send(to.nodeId, frame(0))
  await outcome
  if (!from.seen.includes(`reachable ${to.nodeId}`)) return rejectionsOf(from).at(-1)
  const arrived = [to.next(`frame ${from.nodeId}`), from.next(`frame ${to.nodeId}`)]
  from.links.send(to.nodeId, frame(1))
  to.links.send(from.nodeId, frame(2))
  await Promise.all(arrived)
  return 'linked'
}

export const rejectionsOf = ({ log }: Peer): string[] =>
  log
    .filter(({ phrase }) => phrase === 'link refused')
    .map(({ fields }) => String(fields?.['reason']))
