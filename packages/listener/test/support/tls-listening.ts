import { connect, type ConnectionOptions } from 'node:tls'
import type { SecurityProtocol } from '@trimaran/common'
import {
  type KeyAndCertificate,
  createCertificateAuthority,
  issueCertificate,
} from '@trimaran/security/test-certificates'
import { TlsListeners, type TlsListenersOptions } from '../../src/tls/tls-listeners.ts'
import {
  Client,
  framed,
  type Handle,
  limitedBy,
  listening,
  text,
} from '@trimaran/test-support/listener/listening'

export const authority = createCertificateAuthority()
const ofNode = issueCertificate(authority, { subject: 'node', hosts: ['127.0.0.1'] })
const pemSettings = {
  'ssl.keystore.key': ofNode.key,
  'ssl.keystore.certificate.chain': ofNode.certificate,
  'ssl.truststore.certificates': authority.certificate,
}
export const showing = ({ key, certificate }: KeyAndCertificate) => ({ key, cert: certificate })

const reportPrincipal: Handle = ({ principal }) =>
  Promise.resolve([framed(Buffer.from(String(principal)))])

interface Options extends Partial<TlsListenersOptions> {
  readonly protocol?: SecurityProtocol
  readonly handle?: Handle
  readonly maxConnections?: number
  readonly rejectsRemoteAnonymous?: () => boolean
}

/** A listener named OUT that responds to each request with the principal of its connection. */
export async function tlsListening(settings: Record<string, string> = {}, options: Options = {}) {
  const lines: Record<string, unknown>[] = []
  const protocols = new Map([['OUT', options.protocol ?? 'SSL']])
  const tls = await TlsListeners.open({
    protocols,
    properties: new Map(Object.entries({ ...pemSettings, ...settings })),
    logEvent: (level, phrase, fields) => level === 'trace' || lines.push({ phrase, ...fields }),
    ...options,
  })
  const listeners = [{ name: 'OUT', host: '127.0.0.1', port: 0 }]
  const server = await listening(
    options.handle ?? reportPrincipal,
    {},
    {
      listeners,
      securityProtocols: protocols,
      tls,
      rejectsRemoteAnonymous: options.rejectsRemoteAnonymous,
      ...(options.maxConnections && limitedBy({ 'max.connections': `${options.maxConnections}` })),
    },
  )
  const dialTls = (own: ConnectionOptions = {}) =>
    new Client(connect({ host: '127.0.0.1', port: server.port, ca: authority.certificate, ...own }))
  const request = async (client: Client): Promise<string> => {
    const before = client.received.length
    client.send(text('who'))
    await Promise.race([client.receive(before + 5), client.ended])
    return client.received.subarray(before + 4).toString() || 'rejected'
  }
  return {
    ...server,
    tls,
    lines,
    dialTls,
    request,
    whoIs: (own?: ConnectionOptions) => request(dialTls(own)),
  }
}
