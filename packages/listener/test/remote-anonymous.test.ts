import { once } from 'node:events'
import { createServer } from 'node:net'
import { issueCertificate } from '@trimaran/security/test-certificates'
import { expect, onTestFinished, test } from 'vitest'
import { authority, showing, tlsListening } from './support/tls-listening.ts'

test('a listener that rejects remote anonymous clients serves local and authenticated ones', async () => {
  let rejects = true
  const { listener, whoIs } = await tlsListening(
    { 'ssl.client.auth': 'requested' },
    { rejectsRemoteAnonymous: () => rejects },
  )
  // Connections to this port appear to come from another machine.
  const remote = createServer(socket =>
    listener.accept(Object.defineProperty(socket, 'remoteAddress', { value: '192.0.2.1' }), 'OUT'),
  )
  onTestFinished(() => void remote.close())
  await once(remote.listen(0, '127.0.0.1'), 'listening')
  const { port } = remote.address()
  const shop = showing(issueCertificate(authority, { subject: 'shop' }))

  expect(await whoIs({ port })).toBe('rejected')
  expect(await whoIs({ port, ...shop })).toBe('User:CN=shop')
  expect(await whoIs()).toBe('User:ANONYMOUS')
  rejects = false
  expect(await whoIs({ port })).toBe('User:ANONYMOUS')
})

test('a dynamic change cannot clear the trust store, which would admit every public CA', async () => {
  const { tls } = await tlsListening({ 'ssl.client.auth': 'required' })
  const cleared = new Map([['listener.name.out.ssl.truststore.certificates', '']])
  expect(await tls.validateDynamicConfig(cleared, new Set(['OUT']))).toContain('not cleared')
})
