/** The routes of the control API: the cluster's methods that have a summary, and two of its own. */
import * as v from 'valibot'
import { allMethods, type Method } from '../../cluster/api/methods.ts'
import { list } from '../../cluster/api/schemas.ts'
import { expecting, type Rules } from '../../support/arguments.ts'

const brokers = list(
  'an array of addresses',
  expecting('host:port', v.pipe(v.string(), v.regex(/^[^,]+:[0-9]+$/))),
)
const addresses = v.strictObject({
  bootstrapServers: v.string(),
  brokers,
  clusterId: v.string(),
  registryUrl: v.nullable(v.string()),
})

export const routes: ReadonlyMap<string, Method> = new Map<string, Method>([
  ['addresses', { summary: 'Returns the addresses for clients.', result: addresses }],
  [
    'advertise',
    {
      summary: 'Sets the address that each node advertises, in node order. It survives reset.',
      args: { brokers },
      result: addresses,
    },
  ],
  ...[...allMethods].filter(([, { summary }]) => summary !== undefined),
])

/** A request body is one object that holds both the arguments and the options, by name. */
export const bodyRules = ({ args, options, json }: Method): Rules => ({
  ...args,
  ...options,
  ...json,
})
