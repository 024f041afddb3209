/** Executes Jolokia (JMX over HTTP) requests against the node's metrics. */
import type { Bean, BeanValue } from '@trimaran/broker'
import type { BeanTable } from './bean-table.ts'
import { sortProperties, nameText, type ObjectName, parseObjectName } from './object-name.ts'
import type { JolokiaRequest, Options } from './requests.ts'

/** Jolokia clients expect Java class names as error types. */
const errors = {
  noBean: [404, 'javax.management.InstanceNotFoundException'],
  noAttribute: [404, 'javax.management.AttributeNotFoundException'],
  badName: [400, 'javax.management.MalformedObjectNameException'],
  badRequest: [400, 'java.lang.IllegalArgumentException'],
  forbidden: [403, 'java.lang.Exception'],
  tooManyBeans: [500, 'java.lang.IllegalStateException'],
} as const

class JolokiaError extends Error {
  readonly kind: keyof typeof errors

  constructor(kind: keyof typeof errors, message: string) {
    super(message)
    this.kind = kind
  }
}

export type JolokiaResponse = Readonly<Record<string, unknown>>

/** Handles one request. As in Jolokia, errors are reported in the response body. */
export function executeRequest(
  request: JolokiaRequest,
  beans: BeanTable,
  wallMs: number,
): JolokiaResponse {
  const echo = request.options.includeRequest ? { request: request.echo } : {}
  try {
    const value = evaluate(request, beans)
    return { ...echo, value, status: 200, timestamp: Math.floor(wallMs / 1000) }
  } catch (error) {
    if (!(error instanceof JolokiaError)) throw error
    return { ...echo, ...errorResponse(error.kind, error.message) }
  }
}

export function errorResponse(kind: keyof typeof errors, message: string): JolokiaResponse {
  const [status, type] = errors[kind]
  return { error_type: type, error: `${type} : ${message}`, status }
}

function evaluate(request: JolokiaRequest, beans: BeanTable): unknown {
  switch (request.type) {
    case 'version':
      return {
        agent: 'trimaran',
        protocol: '7.2',
        config: {},
        info: { product: 'trimaran', vendor: 'Trimaran' },
      }
    case 'read':
      return valueAtPath(read(request, beans), request.path)
    case 'search':
      return selectBeans(beans, parseBeanName(request)).map(bean =>
        beanNameText(bean, request.options),
      )
    case 'list':
      return list(request, beans)
    case 'write':
    case 'exec':
    case 'notification':
      throw new JolokiaError('forbidden', `${request.type} is not allowed: beans are read-only`)
    default:
      throw new JolokiaError('badRequest', `No type with name '${request.type}' exists`)
  }
}

function parseBeanName({ type, mbean }: JolokiaRequest): ObjectName {
  if (mbean === null) throw new JolokiaError('badRequest', `${type} requires an MBean name`)
  const parsed = parseObjectName(mbean)
  if (!parsed.ok) throw new JolokiaError('badName', `${parsed.reason}: ${mbean}`)
  return parsed.name
}

function selectBeans(beans: BeanTable, pattern: ObjectName): readonly Bean[] {
  const found = beans.select(pattern)
  if (found === null) {
    const message = 'Too many beans match: narrow the pattern by domain, type, name or topic'
    throw new JolokiaError('tooManyBeans', message)
  }
  return found
}

const beanNameText = (bean: Bean, { canonicalNaming }: Options): string =>
  nameText(bean.domain, canonicalNaming ? sortProperties(bean.properties) : bean.properties)

function read(request: JolokiaRequest, beans: BeanTable): unknown {
  const { mbean, attributes, isSingle, options } = request
  const name = parseBeanName(request)
  if (name.isPattern) return readAll(request, selectBeans(beans, name))
  const bean = beans.find(name)
  if (bean === undefined) throw new JolokiaError('noBean', String(mbean))
  const all = bean.attributes()
  if (attributes.length === 0) return all
  const values = attributes.map((attribute): [string, BeanValue] => {
    const value = Object.hasOwn(all, attribute) ? all[attribute] : undefined
    if (value !== undefined) return [attribute, value]
    if (!options.ignoreErrors)
      throw new JolokiaError('noAttribute', `No such attribute: ${attribute}`)
    return [attribute, `ERROR: No such attribute: ${attribute}`]
  })
  return isSingle ? values[0]?.[1] : Object.fromEntries(values)
}

/** Reads the requested attributes of each bean. Beans that have none of them are omitted. */
function readAll(
  { mbean, attributes, options }: JolokiaRequest,
  found: readonly Bean[],
): Readonly<Record<string, unknown>> {
  if (found.length === 0)
    throw new JolokiaError('noBean', `No MBean with pattern ${mbean} found for reading attributes`)
  const values: Record<string, unknown> = {}
  for (const bean of found) {
    const all = bean.attributes()
    const requested = attributes.length === 0 ? Object.keys(all) : attributes
    const present = requested.filter(attribute => Object.hasOwn(all, attribute))
    if (present.length > 0)
      values[beanNameText(bean, options)] = Object.fromEntries(
        present.map(each => [each, all[each]]),
      )
  }
  if (Object.keys(values).length === 0)
    throw new JolokiaError('noAttribute', `No attribute found for any MBean matching ${mbean}`)
  return values
}

/**
 * Returns the part of a value at `path`. An asterisk matches all keys under which the rest of the
 * path exists.
 */
function valueAtPath(value: unknown, path: readonly string[]): unknown {
  const [part, ...rest] = path
  if (part === undefined) return value
  const isObject = typeof value === 'object' && value !== null
  const items = new Map(isObject ? Object.entries(value) : [])
  if (part !== '*') {
    if (!items.has(part)) throw new JolokiaError('badRequest', `No value at ${path.join('/')}`)
    return valueAtPath(items.get(part), rest)
  }
  const matching: [string, unknown][] = []
  for (const [key, item] of items) {
    try {
      matching.push([key, valueAtPath(item, rest)])
    } catch (error) {
      if (!(error instanceof JolokiaError)) throw error
    }
  }
  return Object.fromEntries(matching)
}

/**
 * Lists beans by domain and properties. A path selects a domain, a bean, or part of a bean's
 * description.
 */
function list({ path, options }: JolokiaRequest, beans: BeanTable): unknown {
  const { maxDepth } = options
  if (path.length === 0 && maxDepth === 1)
    return Object.fromEntries([...beans.domains()].map(domain => [domain, 1]))
  const [domain = '*', properties, ...inner] = path
  const parsedPattern = parseObjectName(`${domain}:${properties ?? '*'}`)
  if (!parsedPattern.ok)
    throw new JolokiaError('badName', `${parsedPattern.reason}: ${path.join('/')}`)
  const domains = new Map<string, Record<string, unknown>>()
  for (const bean of selectBeans(beans, parsedPattern.name)) {
    const domainBeans = domains.get(bean.domain) ?? {}
    domains.set(bean.domain, domainBeans)
    domainBeans[beanNameText(bean, options).slice(bean.domain.length + 1)] =
      maxDepth === 2 ? 1 : describe(bean)
  }
  if (path.length === 0) return Object.fromEntries(domains)
  const domainBeans = domains.get(domain)
  if (domainBeans === undefined)
    throw new JolokiaError('badRequest', `No value at ${path.join('/')}`)
  return properties === undefined ? domainBeans : valueAtPath(Object.values(domainBeans)[0], inner)
}

function describe(bean: Bean): Readonly<Record<string, unknown>> {
  const attributes = Object.entries(bean.attributes()).map(([name, value]) => [
    name,
    { type: javaType(value), desc: name, rw: false },
  ])
  return { class: 'trimaran', desc: '', attr: Object.fromEntries(attributes), op: {} }
}

function javaType(value: BeanValue): string {
  if (typeof value === 'string') return 'java.lang.String'
  if (typeof value === 'object') return 'javax.management.openmbean.CompositeData'
  return Number.isInteger(value) ? 'long' : 'double'
}
