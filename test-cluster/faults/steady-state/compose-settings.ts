/** Reads the nodes' settings from the compose file, so that the test follows what we ship. */
import { readFileSync } from 'node:fs'
import { must } from '@trimaran/common'
import { readEnvironment } from '@trimaran/config/environment'
import type { Settings } from '../../support/cli-cluster.ts'

const composeFile = new URL('../../../deploy/docker-compose.yml', import.meta.url)

/** The loopback ports that replace a container's own. */
export interface LocalPorts {
  readonly client: number
  readonly internal: number
  readonly node: number
  readonly http: number
  readonly registry: number
}

/** Parses the block that all services share. It throws for YAML that it does not support. */
function readSharedEnvironment(): Record<string, string> {
  const text = readFileSync(composeFile, 'utf8').replaceAll('\r', '')
  const block = must(/^x-environment:.*\n((?: .*\n)+)/m.exec(text)?.[1], 'x-environment')
  const lines = block.split('\n').filter(line => !/^\s*(#|$)/.test(line))
  return Object.fromEntries(
    lines.map(line => {
      const [, name = '', value = ''] = must(
        /^ {2}(\w+): ([^|>].*)$/.exec(line),
        `a value: ${line}`,
      )
      return [name, value.replaceAll(/\$\{\w+:-([^}]*)\}/g, '$1')]
    }),
  )
}

/** The variables that are not settings, such as the cluster ID. */
export const composeVariables = (): Settings =>
  Object.fromEntries(
    Object.entries(readSharedEnvironment()).filter(([name]) => !name.startsWith('KAFKA_')),
  )

/** Only the addresses differ from the compose file. `cluster` has the ports of nodes 1, 2 and 3. */
export function composeSettings(nodeId: number, cluster: readonly LocalPorts[]): Settings {
  const portsOf = (id: number): LocalPorts => must(cluster[id - 1], `node ${id}`)
  const own = portsOf(nodeId)
  const portByListener: Readonly<Record<string, number>> = {
    EXTERNAL: own.client,
    INTERNAL: own.internal,
    CONTROLLER: own.node,
    http: own.registry,
  }
  const toLocal = (value: string): string =>
    value
      .replaceAll(
        /(\w+):\/\/(?:0\.0\.0\.0)?:\d+/g,
        (_, name: string) =>
          `${name}://127.0.0.1:${must(portByListener[name], `listener ${name}`)}`,
      )
      .replaceAll(/@trimaran-(\d):\d+/g, (_, id) => `@127.0.0.1:${portsOf(Number(id)).node}`)
  const { properties } = readEnvironment(readSharedEnvironment())
  return {
    ...Object.fromEntries([...properties].map(([key, value]) => [key, toLocal(value)])),
    'node.id': String(nodeId),
    // The image sets this one.
    'http.listener': `127.0.0.1:${own.http}`,
  }
}
