import { splitList } from '../network/listeners.ts'
import { badConfig } from '../notices.ts'

export interface InitialTopic {
  readonly name: string
  readonly partitionCount: number
  /** −1 selects the cluster default. */
  readonly replicationFactor: number
  readonly configs: readonly { readonly name: string; readonly value: string }[]
}

/**
 * Parses `name:partitions:replicas[:policy]` items. They are separated by commas or newlines, or by
 * any character of `separator`, which the wurstmeister image uses as the shell's IFS. That image
 * passes the policy to `kafka-topics` unquoted, so users append more options of that tool to it.
 * Existing topics are not changed.
 */
export function parseInitialTopics(text: string, separator = ''): readonly InitialTopic[] {
  const characters = separator === '' ? ',\n' : separator.replaceAll(/[\]\\^-]/g, '\\$&')
  return splitList(text, new RegExp(`[${characters}]`)).map(parseTopic)
}

function parseTopic(item: string): InitialTopic {
  // The part after the third colon may contain colons of its own.
  const [, name = '', partitions = '1', replicas, rest = ''] =
    /^([^:]*)(?::([^:]*))?(?::([^:]*))?(?::(.*))?$/s.exec(item) ?? []
  const [partitionCount, replicationFactor] = [Number(partitions), Number(replicas ?? -1)]
  const hasValidFactor = replicas === undefined || replicationFactor >= 1
  if (name.trim() === '' || !(partitionCount >= 1) || !hasValidFactor) {
    throw badConfig(`KAFKA_CREATE_TOPICS: '${item}' is not name:partitions:replicas[:policy]`)
  }
  return {
    name: name.trim(),
    partitionCount,
    replicationFactor,
    configs: parseTopicConfigs(item, rest),
  }
}

/** Parses text like `compact --config=retention.ms=60000 --config segment.bytes=1048576` */
function parseTopicConfigs(item: string, text: string): InitialTopic['configs'] {
  const words = text.trim().split(/\s+/).filter(Boolean)
  const policy = words[0]?.startsWith('--') === false ? words.shift() : undefined
  const options = words.join(' ').split(/(?:^| )--config[= ]/)
  const [before = '', ...settings] = options
  const configs = settings.map(setting => {
    const equalsIndex = setting.indexOf('=')
    return { name: setting.slice(0, equalsIndex), value: setting.slice(equalsIndex + 1) }
  })
  if (before !== '' || configs.some(({ name, value }) => name === '' || /(^| )--/.test(value))) {
    throw badConfig(
      `KAFKA_CREATE_TOPICS: only --config=key=value can follow the policy in '${item}'`,
    )
  }
  return policy === undefined ? configs : [{ name: 'cleanup.policy', value: policy }, ...configs]
}
