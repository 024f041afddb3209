import { deadLetterEnableKey } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { deadLetterTopic } from '../../../checkers/groups/records.ts'
import { responseOrNull, type KafkaClient } from '../kafka-client.ts'

const topicResourceType = 2
const correct = { [deadLetterEnableKey]: 'true', 'max.message.bytes': '1048588' }
/** 100 bytes are too few even for the headers of a dead-letter record. */
const mistakes = [{ [deadLetterEnableKey]: 'false' }, { 'max.message.bytes': '100' }]

/**
 * Misconfigures the dead-letter topic now and then, which must cost no record (Q6). It keeps
 * correcting the topic after the faults have healed, because a delayed request may break it again.
 */
export async function breakQueue(client: KafkaClient): Promise<void> {
  const { random, shared } = client
  for (;;) {
    await client.sleep(random.between(100, 1_500))
    const { isDraining, isHealed } = shared
    const isMistaken = !isHealed && !isDraining && random.chance(1, 3)
    const values = { ...correct, ...(isMistaken && random.pick(mistakes)) }
    const configs = Object.entries(values).map(([name, value]) => ({
      name,
      value,
      configOperation: 0,
    }))
    const resource = { resourceType: topicResourceType, resourceName: deadLetterTopic, configs }
    const body = { resources: [resource], validateOnly: false }
    const response = await responseOrNull(
      client.call(client.anyNode(), apis.incrementalAlterConfigs, body),
    )
    if (isDraining && response?.responses[0]?.errorCode === errorCodes.NONE) return
  }
}
