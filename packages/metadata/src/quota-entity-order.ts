import type { QuotaComponent } from './security-records.ts'

const order = ['client-id', 'user', 'ip']

/** Kafka's responses have this order, whatever that of the request, and client tests rely on it. */
export const inResponseOrder = (entity: readonly QuotaComponent[]): QuotaComponent[] =>
  entity.toSorted((a, b) => order.indexOf(a.entityType) - order.indexOf(b.entityType))
