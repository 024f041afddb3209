import { toConfigValue } from '@trimaran/common/setting-units'
import { parseSetting, UsageError } from '@trimaran/common/tool'

/** Parses `key=value`, and converts a value such as `2d` or `10MB` to the unit of its key. */
export function parseConfigSetting(option: string, text: string): [key: string, value: string] {
  const [key, value] = parseSetting(option, text)
  return [key, toConfigValue(key, value, problem => new UsageError(problem))]
}
