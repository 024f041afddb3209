import type { Bean } from '@trimaran/broker'
import { canonical, isLike, matches, nameText } from './object-name.ts'
import type { ObjectName, Property } from './object-name.ts'

export interface BeanSource {
  /** The domain of all beans; null if they have several. */
  readonly domain: string | null
  /** Properties that all names of its beans have. */
  readonly common: readonly Property[]
  readonly beans: () => Iterable<Bean>
}

/**
 * Beans that a node looks at for one HTTP request, over all of its patterns. Each takes a third of a microsecond, so
 * this is a tenth of a second.
 */
const visitedMax = 300_000
/** Beans that one pattern may find. Each is up to 300 bytes of the answer. */
const foundMax = 20_000

export class BeanTable {
  readonly #sources: readonly BeanSource[]
  readonly #beans = new Map<BeanSource, readonly Bean[]>()
  readonly #byName = new Map<BeanSource, ReadonlyMap<string, Bean>>()
  #visited = 0

  constructor(sources: readonly BeanSource[]) {
    this.#sources = sources
  }

  find(wanted: ObjectName): Bean | undefined {
    const name = nameText(wanted.domain, canonical(wanted.properties))
    for (const source of this.#sources.filter(each => mayHave(each, wanted))) {
      let byName = this.#byName.get(source)
      if (byName === undefined) {
        byName = new Map(
          this.#beansOf(source).map(bean => [
            nameText(bean.domain, canonical(bean.properties)),
            bean,
          ]),
        )
        this.#byName.set(source, byName)
      }
      const bean = byName.get(name)
      if (bean !== undefined) return bean
    }
    return undefined
  }

  /** Returns the beans that match; null if there are too many. */
  select(pattern: ObjectName): readonly Bean[] | null {
    const found: Bean[] = []
    for (const source of this.#sources.filter(each => mayHave(each, pattern))) {
      const beans = this.#beansOf(source)
      this.#visited += beans.length
      if (this.#visited > visitedMax) return null
      for (const bean of beans) {
        if (matches(pattern, bean.domain, bean.properties)) found.push(bean)
        if (found.length > foundMax) return null
      }
    }
    return found
  }

  domains(): ReadonlySet<string> {
    const domains = new Set<string>()
    for (const source of this.#sources) {
      if (source.domain !== null) domains.add(source.domain)
      else for (const bean of this.#beansOf(source)) domains.add(bean.domain)
    }
    return domains
  }

  #beansOf(source: BeanSource): readonly Bean[] {
    let beans = this.#beans.get(source)
    if (beans === undefined) {
      beans = [...source.beans()]
      this.#beans.set(source, beans)
    }
    return beans
  }
}

/** Returns false if no bean of the source can match, so that its beans need not be made. */
function mayHave({ domain, common }: BeanSource, wanted: ObjectName): boolean {
  if (domain !== null && !isLike(domain, wanted.domain)) return false
  return wanted.properties.every(([key, value]) => {
    const own = common.find(([other]) => other === key)
    return own === undefined || isLike(own[1], value)
  })
}
