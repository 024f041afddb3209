/** Generates valid schemas that import `library`, and mutations of schemas. */
import * as fc from 'fast-check'

const integerTypes = ['int', 'uint', 'sint', 'fixed', 'sfixed'].flatMap(t => [`${t}32`, `${t}64`])
const hexEscapes = bytes => `"${Buffer.from(bytes).toString('hex').replace(/../g, '\\x$&')}"`
const stringLiteral = fc.string({ unit: 'binary', maxLength: 5 }).map(hexEscapes)
const finite = { noNaN: true, noDefaultInfinity: true }

const typeWithDefault = fc.oneof(
  fc.tuple(fc.constantFrom(...integerTypes), fc.nat()),
  fc.tuple(fc.constant('sint64'), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)),
  fc.tuple(
    fc.constant('double'),
    fc.double(finite).map(value => value.toExponential()),
  ),
  fc.tuple(
    fc.constant('float'),
    fc.float(finite).map(value => value.toExponential()),
  ),
  fc.tuple(fc.constant('bool'), fc.boolean()),
  fc.tuple(fc.constant('string'), stringLiteral),
  fc.tuple(fc.constant('bytes'), fc.uint8Array({ maxLength: 5 }).map(hexEscapes)),
  fc.constant(['Kind', 'OTHER']),
  fc.tuple(fc.constantFrom('Item', 'v1.Item', '.gen.v1.Root', 'lib.Money')),
)

const field = fc.record({
  type: typeWithDefault,
  key: fc.constantFrom('string', 'bool', ...integerTypes),
  prefix: fc.constantFrom('a', 'b_c', 'dE', '_f', 'g__', 'H_'),
  label: fc.constantFrom('optional', 'repeated', 'required'),
  option: fc.oneof(
    fc.constantFrom(null, 'deprecated = true', '(opt.level) = HIGH', '(opt.rule).next.min = -1'),
    stringLiteral.map(tag => `(opt.rule) = { tags: [${tag}] next { ratio: 1.5 } }`),
  ),
})

const kinds = ['field', 'field', 'map', 'oneof', 'message', 'group', 'enum', 'reserved', 'extend']
const members = (depth: number) =>
  fc.array(
    fc.record({
      kind: fc.constantFrom(...kinds),
      first: field,
      second: field,
      inner: depth === 0 ? fc.constant([]) : members(depth - 1),
    }),
    { maxLength: 2 + 2 * depth },
  )

function render(isProto3: boolean, rootMembers): string {
  let count = 0
  // Numbers are unique but unordered, and leave gaps for ranges.
  const nextNumber = () => ((++count * 389) % 1009) * 3 + 1
  const definition = ({ prefix, option }, defaultValue?, number = nextNumber()) => {
    const options = [option, defaultValue !== undefined && `default = ${defaultValue}`]
    const text = options.filter(Boolean).join(', ')
    return `${prefix}${number} = ${number}${text && ` [${text}]`};`
  }
  const plain = (each, label = '') => {
    const [type, defaultValue] = each.type
    const hasDefault = !isProto3 && label !== 'repeated'
    return `${label} ${type} ${definition(each, hasDefault ? defaultValue : undefined)}`
  }
  const body = (list, parent: string) => list.map((each, at) => member(each, at, parent)).join('\n')
  const member = ({ kind, first, second, inner }, index: number, parent: string) => {
    const id = nextNumber()
    // Nested types named Item shadow the outer one.
    const name = index === 1 && kind === 'message' ? 'Item' : `T${id}`
    const block = () => `{ ${body(inner, `${parent}.${name}`)} }`
    if (kind === 'map') return `map<${first.key}, ${first.type[0]}> ${definition(first)}`
    if (kind === 'oneof') return `oneof o${id} { ${plain(first)} ${plain(second)} }`
    if (kind === 'message') return `message ${name} ${block()}`
    if (kind === 'enum') return `enum ${name} { Z${id} = 0; P${id} = ${id}; N${id} = -${id}; }`
    if (kind === 'reserved') return `reserved ${id} to ${id + 2}; reserved "r${id}";`
    if (isProto3) return plain(first, first.label === 'required' ? '' : first.label)
    if (kind === 'group') return `${first.label} group ${name} = ${id} ${block()}`
    if (kind === 'field') return plain(first, first.label)
    const extension = `optional ${first.type[0]} ${definition(first, undefined, id)}`
    return `extensions ${id} to ${id + 1}; extend ${parent} { ${extension} }`
  }
  return `syntax = "proto${isProto3 ? 3 : 2}"; package gen.v1;
    import "public.proto"; import "options.proto";
    message Root { ${body(rootMembers, 'Root')} }
    message Item {} enum Kind { NONE = 0; OTHER = 1; }`
}

export const generatedSchema = fc.tuple(fc.boolean(), members(2)).map(each => render(...each))

const edits = fc.array(fc.noBias(fc.tuple(fc.nat(), fc.nat(), fc.nat(1), fc.nat(1))), {
  minLength: 1,
  maxLength: 3,
})

/** Deletes, inserts or replaces a few tokens or bytes. */
export const mutationOf = <T>(items: readonly T[]) =>
  edits.map(list =>
    list.reduce(
      (result, [at, from, removed, added]) =>
        result.toSpliced(
          at % items.length,
          removed,
          ...(added ? [items[from % items.length]] : []),
        ),
      items,
    ),
  )
