/** Validates schema documents and resolves their references, without any I/O. */
import { MissingReferenceError, SchemaError } from '../format.ts'
import type { JsonObject, JsonValue } from '../json-text.ts'
import { Budget } from './budget.ts'
import { annotations, type Draft, draftOf, isSchema, type Syntax, syntaxOf } from './keywords.ts'
import { type Resource, SchemaNode, type Subschemas } from './schema-node.ts'
import { excerpt, shorten } from './values.ts'

/** Confluent's registry also assumes this draft if `$schema` is missing or unknown. */
const defaultDraft: Draft = 7
/** Makes relative names resolvable in a document without an absolute `$id`. */
const defaultBase = 'schema://registry/'

type Scope = Pick<Resource, 'uri' | 'draft' | 'isRegistered'>

export function loadSchema(
  json: JsonValue,
  references: ReadonlyMap<string, JsonValue>,
  isRegistered: boolean,
): SchemaNode {
  const loader = new Loader()
  const root = loader.addDocument('', json, { uri: defaultBase, draft: defaultDraft, isRegistered })
  for (const [name, document] of references)
    loader.addDocument(name, document, { ...root.resource, isRegistered: true })
  loader.link()
  return root
}

class Loader {
  readonly #budget = new Budget('loading the schema')
  readonly #nodes: SchemaNode[] = []
  readonly #nodesByJson = new Map<JsonValue, SchemaNode>()
  /**
   * The schema resources by absolute URI. Whole documents are also listed by their reference name.
   */
  readonly #resources = new Map<string, Resource>()

  addDocument(name: string, json: JsonValue, scope: Scope): SchemaNode {
    if (!isSchema(json)) {
      const subject = name === '' ? 'a JSON Schema' : `the reference ${excerpt(name)}`
      throw new SchemaError(`${subject} must be an object or a boolean, but is ${excerpt(json)}`)
    }
    const [path] = splitUri(name)
    const uri = this.#absolute(path, scope.uri)
    const resource = this.#addResource(json, { ...scope, uri }, null)
    // Boolean schemas share their nodes, so `node.resource` can belong to another document.
    const node = this.#load(json, resource, `${path}#`)
    this.#resources.set(path, resource).set(uri, resource)
    return node
  }

  link(): void {
    // Resolving a pointer into an unknown keyword loads more nodes. They are appended to `#nodes`,
    // so this loop links them too.
    for (const node of this.#nodes) {
      for (const keyword of ['$ref', '$recursiveRef', '$dynamicRef']) this.#link(node, keyword)
      if (node.references.length !== 1) continue
      const constraints = [...node.keywords.keys()].filter(keyword => !annotations.has(keyword))
      // Up to draft 7, `$ref` overrides its siblings.
      node.isAlias = node.resource.draft <= 7 || constraints.length === 1
    }
    rejectAliasCycles(this.#nodes)
  }

  #absolute(path: string, base: string): string {
    if (path === '') return base
    this.#budget.spend(path.length + base.length)
    return URL.canParse(path, base) ? new URL(path, base).href : path
  }

  #addResource(json: JsonObject | boolean, scope: Scope, parent: Resource | null): Resource {
    const draft = (json instanceof Map ? draftOf(json.get('$schema')) : undefined) ?? scope.draft
    const resource: Resource = {
      uri: this.#absolute(idOf(json, draft)[0], scope.uri),
      json,
      draft,
      parent,
      isRegistered: scope.isRegistered,
      anchors: new Map(),
      dynamicAnchors: new Map(),
    }
    // Tolerate a duplicate `$id`, and keep the first. Schema generators repeat it wherever they
    // inline a type.
    if (!this.#resources.has(resource.uri)) this.#resources.set(resource.uri, resource)
    return resource
  }

  #load(json: JsonObject | boolean, outer: Resource, location: string): SchemaNode {
    const loaded = this.#nodesByJson.get(json)
    if (loaded !== undefined) return loaded
    const resource = startsResource(json, outer) ? this.#addResource(json, outer, outer) : outer
    const node = new SchemaNode(json, new Map(), resource, location)
    this.#nodes.push(node)
    this.#nodesByJson.set(json, node)
    if (typeof json === 'boolean') return node
    for (const [keyword, value] of json) {
      const syntax = syntaxOf(keyword, resource.draft)
      if (syntax === undefined) continue
      const at = `${location}/${keyword}`
      if (syntax.accepts(value)) node.keywords.set(keyword, value)
      else if (!resource.isRegistered) throw syntaxError(syntax, value, at)
      const subschemas = this.#loadSubschemas(syntax, value, resource, at)
      if (subschemas !== undefined) node.subschemas[keyword] = subschemas
    }
    addAnchors(node)
    if (!resource.isRegistered) {
      const patterns = [
        ...node.strings('pattern'),
        ...node.namedSchemas('patternProperties').keys(),
      ]
      for (const pattern of patterns) this.#budget.checkPattern(pattern, location)
    }
    return node
  }

  #loadSubschemas(
    syntax: Syntax,
    value: JsonValue,
    resource: Resource,
    at: string,
  ): Subschemas | undefined {
    if (syntax.subschemas === 'direct') {
      if (isSchema(value)) return this.#load(value, resource, at)
      if (!Array.isArray(value)) return undefined
      return value
        .filter(isSchema)
        .map((item, index) => this.#load(item, resource, `${at}/${index}`))
    }
    if (syntax.subschemas === undefined || !(value instanceof Map)) return undefined
    const named = new Map<string, SchemaNode>()
    for (const [name, member] of value)
      if (isSchema(member)) named.set(name, this.#load(member, resource, `${at}/${shorten(name)}`))
    return named
  }

  #link(node: SchemaNode, keyword: string): void {
    const uri = node.string(keyword)
    if (uri === undefined) return
    const [path, fragment] = splitUri(uri)
    const target = this.#resolve(path, fragment, node.resource) ?? null
    if (target === null && !node.resource.isRegistered) {
      const problem = `${keyword} ${excerpt(uri)} at ${node.location} cannot be resolved`
      if (path === '' || this.#findResource(path, node.resource) !== undefined)
        throw new SchemaError(`${problem}; correct it or add the missing definition`)
      const fix =
        `register the target and add a reference named ${excerpt(path)}, ` +
        'because URLs are never fetched'
      throw new MissingReferenceError(path, problem, fix)
    }
    const isDynamic = keyword !== '$ref' && target?.resource.dynamicAnchors.has(fragment) === true
    node.references.push({ uri, target, dynamicAnchor: isDynamic ? fragment : null })
  }

  #findResource(path: string, from: Resource): Resource | undefined {
    return (
      this.#resources.get(this.#absolute(path, from.uri)) ??
      this.#resources.get(path) ??
      this.#resources.get(path.replace(/^\.\//, ''))
    )
  }

  #resolve(path: string, fragment: string, from: Resource): SchemaNode | undefined {
    // If a fragment is not in this resource, try the enclosing ones. Schema generators give
    // subschemas an `$id`, but still write pointers relative to the whole document.
    if (path === '')
      return (
        this.#findFragment(from, fragment) ??
        (from.parent === null ? undefined : this.#resolve('', fragment, from.parent))
      )
    const resource = this.#findResource(path, from)
    if (resource !== undefined) return this.#findFragment(resource, fragment)
    // The meta-schemas are not bundled, so a reference to one accepts any value.
    return draftOf(path) === undefined ? undefined : this.#load(true, from, path)
  }

  #findFragment(resource: Resource, fragment: string): SchemaNode | undefined {
    this.#budget.spend(fragment.length)
    if (fragment !== '' && !fragment.startsWith('/')) return resource.anchors.get(fragment)
    // Confluent's registry also looks for a member of `$defs` in `definitions`.
    return (
      this.#followPointer(resource, fragment) ??
      this.#followPointer(resource, fragment.replace(/^\/\$defs\//, '/definitions/'))
    )
  }

  #followPointer(resource: Resource, pointer: string): SchemaNode | undefined {
    let json: JsonValue | undefined = resource.json
    let innermost = resource
    for (const token of pointer.split('/').slice(1)) {
      if (json instanceof Map) {
        innermost = this.#nodesByJson.get(json)?.resource ?? innermost
        json = json.get(token.replaceAll('~1', '/').replaceAll('~0', '~'))
      } else if (Array.isArray(json) && /^\d+$/.test(token)) json = json[Number(token)]
      else return undefined
    }
    return isSchema(json) ? this.#load(json, innermost, `#${shorten(pointer)}`) : undefined
  }
}

/** Decodes the fragment. A percent sign that starts no escape sequence is literal. */
function splitUri(uri: string): [path: string, fragment: string] {
  const at = uri.indexOf('#')
  if (at < 0) return [uri, '']
  const decode = (escapes: string): string =>
    Buffer.from(escapes.replaceAll('%', ''), 'hex').toString()
  return [uri.slice(0, at), uri.slice(at + 1).replaceAll(/(?:%[\da-f]{2})+/gi, decode)]
}

function idOf(json: JsonObject | boolean, draft: Draft): [path: string, fragment: string] {
  const id = json instanceof Map ? json.get(draft === 4 ? 'id' : '$id') : undefined
  return splitUri(typeof id === 'string' ? id : '')
}

function startsResource(json: JsonObject | boolean, outer: Resource): boolean {
  if (typeof json === 'boolean' || json === outer.json) return false
  return idOf(json, outer.draft)[0] !== '' && (outer.draft > 7 || !json.has('$ref'))
}

function addAnchors(node: SchemaNode): void {
  const { anchors, dynamicAnchors, draft, json } = node.resource
  const dynamic = node.string('$dynamicAnchor')
  for (const name of [idOf(node.json, draft)[1], node.string('$anchor'), dynamic])
    if (name !== undefined && !anchors.has(name)) anchors.set(name, node)
  if (dynamic !== undefined) dynamicAnchors.set(dynamic, node)
  if (node.json === json && node.keywords.get('$recursiveAnchor') === true)
    dynamicAnchors.set('', node)
}

function syntaxError(syntax: Syntax, value: JsonValue, location: string): SchemaError {
  const members = syntax.subschemas === 'named' && value instanceof Map ? [...value] : []
  const invalid = members.find(member => !syntax.accepts(new Map([member])))
  const found = invalid
    ? `${excerpt(invalid[0])} is ${excerpt(invalid[1])}`
    : `is ${excerpt(value)}`
  return new SchemaError(`${location} must be ${syntax.expected}, but ${found}`)
}

function rejectAliasCycles(nodes: readonly SchemaNode[]): void {
  const reachedFrom = new Map<SchemaNode, SchemaNode>()
  for (const start of nodes) {
    let node: SchemaNode | null = start
    while (node?.isAlias === true && !reachedFrom.has(node)) {
      reachedFrom.set(node, start)
      node = node.references[0]?.target ?? null
    }
    if (node !== null && reachedFrom.get(node) === start)
      throw new SchemaError(
        `the $ref at ${node.location} is part of a cycle that never reaches a schema; ` +
          'put the recursive $ref inside "properties" or "items"',
      )
  }
}
