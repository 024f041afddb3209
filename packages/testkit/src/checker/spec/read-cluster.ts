/** Reads the broker configs and the security settings of a spec. */
import { checkKeys, kindOfKey, nearestKey } from '@trimaran/config/known-keys'
import { nodeConfig } from '../../cluster/node-config.ts'
import { checkStartOptions } from '../../cluster/start-options.ts'
import type { SecurityOptions } from '../../cluster/options.ts'
import { ClusterSecurity } from '../../security.lazy.ts'
import { warn } from '../../support/warnings.ts'
import { readJson, readMapping } from './read-values.ts'
import type { SpecNode } from './spec-node.ts'

export const nodeCount = 3
const reservedKey =
  /^((node|broker)\.id|process\.roles|log\.dirs?|(advertised\.)?listeners|inter\.broker\.listener\.name|listener\.security\.protocol\.map|security\.inter\.broker\.protocol|controller\.(listener\.names|quorum\.(voters|bootstrap\.servers)))$/

function readBrokerConfig(node: SpecNode): string {
  const { name } = node
  if (reservedKey.test(name)) node.fail(`the test cluster sets ${name}. Remove it.`)
  if (/^(sasl\.enabled\.mechanisms$|ssl\.(key|trust)store\.)/.test(name))
    node.fail(`the test cluster sets ${name}. Use security instead.`)
  if (kindOfKey(name) === 'unknown') {
    const nearest = nearestKey(name)
    node.fail(`unknown broker config "${name}".${nearest ? ` Did you mean "${nearest}"?` : ''}`)
  }
  for (const { message } of node.validate(() => checkKeys(new Map([[name, node.text()]]))))
    warn(`${name}: ${message}`)
  return node.text()
}

export function readBrokerConfigs(
  node: SpecNode,
  security: boolean | SecurityOptions,
): Record<string, string> {
  const config = readMapping(node.entries(), readBrokerConfig)
  const secured = security ? new ClusterSecurity(security === true ? {} : security) : null
  // Values that are valid alone may contradict each other.
  node.validate(() => nodeConfig(1, { nodes: nodeCount, config, secured }, () => {}))
  return config
}

export function readSecurity(node: SpecNode): boolean | SecurityOptions {
  if (node.kind === 'boolean') return node.boolean()
  const { protocol, mechanism, users } = node.fields(['protocol', 'mechanism', 'users'])
  const check = (at: SpecNode, security: object): SecurityOptions => {
    at.validate(() => checkStartOptions({ security }))
    return security
  }
  let method: SecurityOptions = {}
  for (const field of [protocol, mechanism])
    if (field) method = check(field, { ...method, [field.name]: field.text() })
  if (users === undefined) return method
  const readUser = (user: SpecNode): object => {
    // A password such as 1234 is text.
    const options = readMapping(user.kind === 'null' ? [] : user.entries(), field =>
      field.name === 'password' ? field.text() : readJson(field, null),
    )
    check(user, { ...method, users: { [user.name]: options } })
    return options
  }
  if (users.entries().length === 0) users.fail('users must not be empty.')
  return { ...method, users: readMapping(users.entries(), readUser) }
}
