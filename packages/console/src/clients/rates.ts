/** The route that shows which clients load a topic or partition. */
import { describeClientRates, describeGaps, NoClientRatesError } from '@trimaran/admin/client-rates'
import { tableFilter } from '@trimaran/common/table-filter'
import { HttpError } from '../http-error.ts'
import { integer, oneOf, optional, paginate, paging, text } from '../input.ts'
import { get } from '../route.ts'

function rethrow(error: unknown): never {
  if (!(error instanceof NoClientRatesError)) throw error
  throw new HttpError(error.isOutage ? 503 : 501, error.message)
}

export const clientRates = get({
  input: {
    topic: optional(text()),
    partition: optional(integer()),
    search: optional(text({ mayBeEmpty: true }), ''),
    order: optional(oneOf('bytes', 'requests'), 'bytes'),
    ...paging,
  },
  permissions: ({ topic }) => [
    ['describe', 'cluster'],
    ...(topic === undefined ? [] : [['describe', 'topic', topic] as const]),
  ],
  async handle({ client }, { topic, partition, search, order, ...page }) {
    if (topic !== undefined) {
      const { partitions } = await client.topic(topic)
      if (partition !== undefined && partition >= partitions.length)
        throw new HttpError(404, `${topic} has no partition ${partition}.`)
    } else if (partition !== undefined) throw new HttpError(400, 'partition requires topic.')
    const report = await describeClientRates(client, { topic, partition, order }).catch(rethrow)
    const { clients, ...gaps } = report
    const matches = tableFilter(search)
    const rows = clients.filter(row =>
      matches([row.clientId, row.principal, row.address, row.topic]),
    )
    return { ...paginate(rows, page), ...gaps, warnings: describeGaps(report) }
  },
})
