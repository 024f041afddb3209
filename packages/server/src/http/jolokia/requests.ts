/** A Jolokia request, parsed from the path of a GET or the JSON body of a POST. */
export interface JolokiaRequest {
  readonly type: string
  readonly mbean: string | null
  /** Empty if all attributes are requested. */
  readonly attributes: readonly string[]
  /** A single attribute was requested, so the response is its bare value. */
  readonly isSingle: boolean
  readonly path: readonly string[]
  readonly options: Options
  /** The request as it is echoed in the response. */
  readonly echo: Readonly<Record<string, unknown>>
}

export interface Options {
  readonly canonicalNaming: boolean
  readonly includeRequest: boolean
  readonly ignoreErrors: boolean
  /** A depth of 0 means no limit. */
  readonly maxDepth: number
}

/** `path` is the undecoded part after `/jolokia`. Throws URIError on invalid percent-encoding. */
export function parsePathRequest(path: string, query: URLSearchParams): JolokiaRequest {
  const decoded = decodeURIComponent(path)
  const parts = pathParts(/^\/*$/.test(decoded) ? (query.get('p') ?? '') : decoded)
  const [type = 'version', ...rest] = parts
  const options = parseOptions(Object.fromEntries(query))
  const hasName = type === 'read' || type === 'search'
  const mbean = hasName ? (rest[0] ?? null) : null
  const attribute = type === 'read' ? (rest[1] ?? '') : ''
  // Jolokia's own clients write an asterisk for all attributes.
  const attributes = attribute === '' || attribute === '*' ? [] : attribute.split(',')
  const inner = rest.slice(type === 'read' ? 2 : type === 'search' ? 1 : 0)
  return {
    type,
    mbean,
    attributes,
    isSingle: attributes.length === 1,
    path: inner,
    options,
    echo: {
      type,
      ...(mbean !== null && { mbean }),
      ...(attributes.length > 0 && { attribute: attributes.length === 1 ? attribute : attributes }),
      ...(inner.length > 0 && { path: inner.map(escapePathPart).join('/') }),
    },
  }
}

/** Other values are ignored anyway, and a deeply nested one would overflow the stack. */
const isEchoed = (value: unknown): boolean =>
  value === null || [value].flat().every(item => typeof item === 'string')

/** Returns null if the JSON is not a valid request. */
export function parseJsonRequest(json: unknown, query: URLSearchParams): JolokiaRequest | null {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return null
  const { type, mbean, attribute, path, config } = json as Readonly<Record<string, unknown>>
  const names = Array.isArray(attribute) ? attribute : [attribute ?? []].flat()
  if (typeof type !== 'string' || !names.every(name => typeof name === 'string')) return null
  const isObject = typeof config === 'object' && config !== null
  return {
    type: type.toLowerCase(),
    mbean: typeof mbean === 'string' ? mbean : null,
    attributes: attribute === '*' ? [] : names,
    isSingle: typeof attribute === 'string',
    path: typeof path === 'string' ? pathParts(path) : [],
    options: parseOptions({ ...Object.fromEntries(query), ...(isObject && config) }),
    echo: {
      type: type.toLowerCase(),
      ...(isEchoed(mbean) && { mbean }),
      ...(attribute !== undefined && { attribute }),
      ...(isEchoed(path) && { path }),
    },
  }
}

/** Reads options from JSON or from a query. Values of other types than expected are ignored. */
function parseOptions(given: Readonly<Record<string, unknown>>): Options {
  const isSet = (name: string, otherwise: boolean): boolean => {
    const value = given[name]
    return otherwise ? value !== false && value !== 'false' : value === true || value === 'true'
  }
  const { maxDepth } = given
  const depth = typeof maxDepth === 'string' || typeof maxDepth === 'number' ? Number(maxDepth) : 0
  return {
    canonicalNaming: isSet('canonicalNaming', true),
    includeRequest: isSet('includeRequest', true),
    ignoreErrors: isSet('ignoreErrors', false),
    maxDepth: depth >= 1 ? Math.floor(depth) : 0,
  }
}

/** Splits a path at its slashes. An exclamation mark escapes the character after it. */
export function pathParts(path: string): readonly string[] {
  const parts: string[] = []
  let part = ''
  for (let index = 0; index < path.length; index++) {
    if (path[index] === '!') part += path[++index] ?? ''
    else if (path[index] !== '/') part += path[index]
    else {
      parts.push(part)
      part = ''
    }
  }
  return [...parts, part].filter(text => text !== '')
}

const escapePathPart = (part: string): string => part.replaceAll(/[!/]/g, '!$&')
