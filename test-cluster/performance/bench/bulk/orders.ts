/** The records of the bulk benchmark: orders of about 100 bytes of JSON, and their schemas. */
import { appendFileSync, writeFileSync } from 'node:fs'

const orderJson = (id: number): string =>
  JSON.stringify({
    id,
    customer: `customer-${id % 9973}`,
    status: id % 7 === 0 ? 'shipped' : 'paid',
    amount: (id % 10_000) / 4,
    createdMs: 1_800_000_000_000 + id,
  })

/** The forms in which `trimaran produce` reads an order. */
export const lineFormats = {
  values: orderJson,
  pairs: (id: number): string => `order-${id}=${orderJson(id)}`,
  records: (id: number): string => JSON.stringify({ key: `order-${id}`, value: orderJson(id) }),
}

const linesPerWrite = 10_000

export function writeLines(path: string, count: number, lineOf: (id: number) => string): void {
  writeFileSync(path, '')
  for (let first = 0; first < count; first += linesPerWrite) {
    const length = Math.min(linesPerWrite, count - first)
    appendFileSync(path, Array.from({ length }, (_, at) => `${lineOf(first + at)}\n`).join(''))
  }
}

/** The schemas of an order, by the file extension from which the CLI infers their type. */
export const schemaTexts = {
  avsc: JSON.stringify({
    type: 'record',
    name: 'Order',
    fields: [
      { name: 'id', type: 'long' },
      { name: 'customer', type: ['null', 'string'] },
      { name: 'status', type: { type: 'enum', name: 'Status', symbols: ['paid', 'shipped'] } },
      { name: 'amount', type: 'double' },
      { name: 'createdMs', type: { type: 'long', logicalType: 'timestamp-millis' } },
    ],
  }),
  proto: `syntax = "proto3";
    message Order {
      int64 id = 1; string customer = 2; string status = 3; double amount = 4; int64 createdMs = 5;
    }`,
  json: JSON.stringify({
    type: 'object',
    required: ['id', 'status'],
    properties: {
      id: { type: 'integer' },
      customer: { type: 'string' },
      status: { enum: ['paid', 'shipped'] },
      amount: { type: 'number', minimum: 0 },
      createdMs: { type: 'integer' },
    },
  }),
}
