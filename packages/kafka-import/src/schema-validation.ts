/** Confluent Server's topics keep their schema ID validation, which needs the built-in registry. */
import type { ServerConfig } from '@trimaran/config/server-config'
import { hasSchemaValidation, type Image } from '@trimaran/metadata'
import { type PlanIssue, planWarning } from '@trimaran/metadata/migration/plan-issues'

export function checkSchemaValidation(
  image: Image,
  { roles, properties }: Pick<ServerConfig, 'roles' | 'properties'>,
): PlanIssue[] {
  if (!roles.broker || properties.get('schema.registry.listener')?.trim()) return []
  const topics = [...image.topicsByName.keys()].filter(name => hasSchemaValidation(image, name))
  if (topics.length === 0) return []
  const others = topics.length > 1 ? ` and ${topics.length - 1} more` : ''
  return [
    planWarning(
      `Schema ID validation is enabled for topic ${topics[0]}${others}. Set schema.registry.listener on every broker, or such topics accept no records.`,
    ),
  ]
}
