/** A test cluster with an HTTP control API, for tests in other languages. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { must } from '@trimaran/common'
import { badConfig } from '../../support/arguments.ts'
import { internals } from '../../cluster/internals.ts'
import { loopbackHost } from '../../cluster/node-config.ts'
import type { StartClusterOptions } from '../../cluster/options.ts'
import { startCluster } from '../../local-cluster.ts'
import { type Addresses, AdvertisedAddresses } from './advertised-addresses.ts'
import { createControlServer } from './control-server.ts'
import { jsonMethods } from './json-methods.ts'

/** Clients keep their default timeouts here, so a wait must outlast a consumer's 45 s session. */
const waitMs = 60_000

export interface TestServerOptions extends Omit<StartClusterOptions, 'security'> {
  readonly controlPort?: number | undefined
  readonly token?: string | undefined
}

export interface TestServer {
  readonly addresses: Addresses & { readonly controlUrl: string; readonly token: string }
  stop(): Promise<void>
}

export async function startTestServer({
  controlPort = 0,
  token = randomBytes(24).toString('hex'),
  ...options
}: TestServerOptions): Promise<TestServer> {
  if (!/^[!-~]+$/.test(token))
    throw badConfig('test-server', ['the token must be non-empty, printable ASCII without spaces'])
  const cluster = await startCluster(options)
  cluster.waitMs = waitMs
  const parts = must(internals.get(cluster), 'the cluster has no internals')
  parts.cancelUnstoppedWarning()
  const addresses = new AdvertisedAddresses(cluster, parts, options.registry === true)
  const server = createControlServer(token, jsonMethods(cluster, addresses))
  const stop = (): Promise<void> => {
    server.close().closeAllConnections()
    return cluster.stop()
  }
  try {
    await once(server.listen(controlPort, options.host ?? loopbackHost), 'listening')
  } catch (error) {
    await stop()
    throw badConfig('test-server', [`cannot open the control port: ${(error as Error).message}`])
  }
  const controlUrl = `http://${loopbackHost}:${(server.address() as AddressInfo).port}`
  return { addresses: { controlUrl, token, ...addresses.describe() }, stop }
}
