import type { QuotaComponent } from './security-records.ts'

const order = ['client-id', 'user', 'ip']

/**
 * Sorts entity components as Kafka does in responses, regardless of the request order. Client tests
 * rely on this order.
 */
export const sortQuotaComponents = (entity: readonly QuotaComponent[]): QuotaComponent[] =>
  entity.toSorted((a, b) => order.indexOf(a.entityType) - order.indexOf(b.entityType))
