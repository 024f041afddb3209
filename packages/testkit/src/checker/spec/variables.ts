import { must } from '@trimaran/common'
import { parseTarget } from '../dependencies/tcp-proxy.ts'

/** Replaces `$NAME` and `${NAME}`. Other names stay, because `$` is common in SQL and passwords. */
export const expandVariables = (text: string, values: Readonly<Record<string, string>>): string =>
  text.replaceAll(/\$\{(\w+)\}|\$(\w+)/g, (whole, braced?: string, bare?: string) => {
    const name = braced ?? bare ?? ''
    return (Object.hasOwn(values, name) ? values[name] : undefined) ?? whole
  })

/** Returns `NAME`, `NAME_HOST` and `NAME_PORT` for each address. */
export const addressVariables = (
  addresses: Readonly<Record<string, string>>,
): Record<string, string> =>
  Object.fromEntries(
    Object.entries(addresses).flatMap(([name, address]) => {
      const { host, port } = must(parseTarget(address), 'the address was validated')
      return [
        [name, address],
        [`${name}_HOST`, host],
        [`${name}_PORT`, String(port)],
      ]
    }),
  )

/** Adds a spec's `env` to the variables of a scenario. An entry can use the ones before it. */
export function withEnv(
  scenario: Readonly<Record<string, string>>,
  env: Readonly<Record<string, string>>,
): Record<string, string> {
  // Each instance of the application gets its own addresses, which the supervisor fills in.
  const values: Record<string, string> = {
    KAFKA_BROKERS: '{brokers}',
    KAFKA_BOOTSTRAP_SERVERS: '{brokers}',
    ...scenario,
  }
  for (const [name, text] of Object.entries(env)) values[name] = expandVariables(text, values)
  return values
}
