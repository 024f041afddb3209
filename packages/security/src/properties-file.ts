/** Reads the syntax of `java.util.Properties`. */
import { ClusterError } from '@trimaran/common'
import { Properties } from 'properties-file/parser'
import { unescapeContent } from 'properties-file/unescape'

/** Values are trimmed, as in Kafka's ConfigDef. A key that is given twice has its last value. */
export const parseProperties = (text: string, name?: string): Map<string, string> =>
  new Map(propertyEntries(text, name).map(([key, value]) => [key, value.trim()]))

/**
 * Returns the entries in order, including duplicate keys and trailing whitespace. Throws BAD_CONFIG
 * with `name` if an escape is invalid.
 */
export function propertyEntries(
  text: string,
  name = 'the properties file',
): (readonly [key: string, value: string])[] {
  // Text from a web page is often indented with no-break spaces. Java makes them part of the key,
  // which would silently disable the setting.
  const lines = text.split(/\r\n|\r|\n/).map(line => line.trimStart())
  try {
    return new Properties(lines.join('\n'))
      .getProperties()
      .map(({ key, value }) => [key.trim(), value] as const)
      .filter(([key]) => key !== '')
  } catch {
    // This is the parser's only error. Its message quotes the value, which may be a password.
    const line = lines.findIndex(each => !/^[#!]/.test(each) && hasInvalidEscape(each)) + 1
    throw new ClusterError(
      'BAD_CONFIG',
      `${name}${line === 0 ? '' : `, line ${line}`}: \\u must be followed by four hexadecimal ` +
        'digits; write a literal backslash as \\\\',
    )
  }
}

/** Matches an escaped backslash, or the backslash of a `\u` that lacks its four digits. */
const invalidEscape = /(\\\\)|\\(?=u(?![\da-fA-F]{4}))/g
const dropInvalidEscapes = (text: string): string => text.replaceAll(invalidEscape, '$1')
const hasInvalidEscape = (text: string): boolean => dropInvalidEscapes(text) !== text

/**
 * Reads one value in the properties syntax. An unescaped line break is part of the value. An
 * invalid `\u` is read as `u`, because a local cluster may have stored such an override.
 */
export const parseValue = (text: string): string =>
  unescapeContent(dropInvalidEscapes(text.replaceAll(/(\\\\)|\\\r?\n[ \t]*/g, '$1')))
