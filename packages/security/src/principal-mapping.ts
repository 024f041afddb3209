/** Maps a client certificate's subject to a principal, by `ssl.principal.mapping.rules`. */
import { type Principal, userPrincipal } from '@trimaran/common'
import { readSubjectName } from './distinguished-name.ts'
import { translateJavaPattern } from './java-pattern.ts'
import { configError, type Setting, type Settings } from './settings.ts'

/** Returns the user's name, or null if the rule does not match. */
type MappingRule = (distinguishedName: string) => string | null
export type MappingRules = readonly MappingRule[]

const keepName: MappingRule = name => name
const rulePattern =
  /\s*(?:(?<isDefault>DEFAULT)|RULE:(?<pattern>(?:\\.|[^\\/])*)\/(?<replacement>(?:\\.|[^\\/])*)\/(?<letterCase>[LU]?))?\s*(?:,|$)/y

/** Reads `ssl.principal.mapping.rules`. Throws BAD_CONFIG. */
export function parseMappingRules(settings: Settings): MappingRules {
  const setting = settings('ssl.principal.mapping.rules')
  if (setting === undefined) return [keepName]
  const rules: MappingRule[] = []
  for (let position = 0; position < setting.value.length; position = rulePattern.lastIndex) {
    rulePattern.lastIndex = position
    const parts = rulePattern.exec(setting.value)?.groups
    if (parts === undefined) {
      const syntaxHint =
        'write DEFAULT or RULE:pattern/replacement/ with an optional L or U, and separate rules with commas'
      throw configError(
        setting,
        `'${setting.value.slice(position).trim()}' is not a rule; ${syntaxHint}`,
      )
    }
    if (parts['isDefault'] !== undefined) rules.push(keepName)
    else if (parts['pattern'] !== undefined) rules.push(compileRule(setting, parts))
  }
  if (rules.length > 0) return rules
  throw configError(
    setting,
    'there are no rules, so every certificate would be rejected; use DEFAULT',
  )
}

/** Takes a DER certificate. Returns null if no rule matches its subject. */
export function principalOfCertificate(der: Uint8Array, rules: MappingRules): Principal | null {
  const subject = readSubjectName(der)
  for (const rule of rules) {
    const name = rule(subject)
    if (name !== null) return userPrincipal(name)
  }
  return null
}

function compileRule(
  setting: Setting,
  parts: Readonly<Record<string, string | undefined>>,
): MappingRule {
  const { pattern = '', replacement = '', letterCase } = parts
  try {
    const source = translateJavaPattern(pattern)
    const globalPattern = new RegExp(source, 'gu')
    const anchoredPattern = new RegExp(`^(?:${source})$`, 'u')
    const template = translateReplacement(replacement, new RegExp(`${source}|`, 'u').exec(''))
    return subject => {
      if (!anchoredPattern.test(subject)) return null
      // Like Kafka, search again for the replacement, so a lazy pattern may replace only part of
      // the name.
      const name = subject.replace(globalPattern, template)
      if (letterCase === '') return name
      return letterCase === 'L' ? name.toLowerCase() : name.toUpperCase()
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    const reason = error.message.replace(/^Invalid regular expression: .*: /s, '')
    throw configError(setting, `in RULE:${pattern}/${replacement}/: ${reason}`)
  }
}

/**
 * Translates a Java replacement string to JavaScript. `empty` is a match of the pattern, used to
 * list its groups.
 */
function translateReplacement(replacement: string, empty: RegExpExecArray | null): string {
  const groupCount = (empty?.length ?? 1) - 1
  return replacement.replaceAll(/\\.|\$(?:\d+|\{\w+\})?/gsu, token => {
    if (token.startsWith('\\')) return token === '\\$' ? '$$' : token.slice(1)
    const name = token.slice(2, -1)
    if (token[1] === '{' && name in (empty?.groups ?? {})) return `$<${name}>`
    if (!/^\$\d/.test(token))
      throw new SyntaxError(
        `${token} does not refer to a group; write a literal dollar sign as \\$`,
      )
    // As in Java, the group number is the longest run of digits that refers to an existing group.
    // Kafka keeps `$9` as text if there is no such group.
    let end = token.length
    while (end > 2 && Number(token.slice(1, end)) > groupCount) end--
    const group = Number(token.slice(1, end))
    if (group > groupCount) return `$${token}`
    return (group === 0 ? '$&' : `$${String(group).padStart(2, '0')}`) + token.slice(end)
  })
}
