/** The schemas of the sample shop. */
import { httpTransport, RegistryClient, type SchemaContent } from '@trimaran/registry/rest-client'
import { hostileText } from './sample.ts'

const record = (name: string, fields: object[], doc?: string): SchemaContent => ({
  schemaType: 'AVRO',
  schema: JSON.stringify({ type: 'record', name, namespace: 'shop', doc, fields }),
  references: [],
})

const order = (moneyVersion: number, idType: string, ...added: object[]): SchemaContent => ({
  ...record('Order', [
    { name: 'id', type: idType },
    { name: 'customer', type: 'string', doc: 'The account number' },
    { name: 'status', type: { type: 'enum', name: 'Status', symbols: ['paid', 'declined'] } },
    { name: 'total', type: 'Money' },
    ...added,
  ]),
  references: [{ name: 'shop.Money', subject: 'shop/money', version: moneyVersion }],
})

const cents = { name: 'cents', type: 'long' }
const coupon = { name: 'coupon', type: ['null', 'string'], default: null }
const click =
  'syntax = "proto3"; package shop; message Click { string url = 1; repeated string tags = 2; }'
const payment = '{"type":"object","properties":{"total":{"type":"number"}}}'

const schemas: [subject: string, content: SchemaContent][] = [
  ['shop/money', record('Money', [cents])],
  ['shop/money', record('Money', [cents, { name: 'currency', type: 'string', default: 'EUR' }])],
  ['orders-value', order(1, 'int')],
  ['orders-value', order(1, 'int', coupon)],
  ['orders-value', order(2, 'long', coupon)],
  ['orders-key', { schemaType: 'AVRO', schema: '"string"', references: [] }],
  ['clicks-value', { schemaType: 'PROTOBUF', schema: click, references: [] }],
  ['payments-value', { schemaType: 'JSON', schema: payment, references: [] }],
  // A subject cannot contain control characters.
  [hostileText.replace('\x1b', ''), record('Hostile', [], hostileText)],
]

export async function registerSampleSchemas(registryUrl: string): Promise<void> {
  const client = new RegistryClient(httpTransport(registryUrl))
  for (const [subject, content] of schemas) await client.register(subject, content)
}
