import type { Bean } from '@trimaran/broker'
import { sortProperties, matchesWildcard, matches, nameText } from './object-name.ts'
import type { ObjectName, Property } from './object-name.ts'

export interface BeanSource {
  /** The domain of all beans; null if they have several. */
  readonly domain: string | null
  /** Properties shared by the names of all its beans. */
  readonly common: readonly Property[]
  readonly beans: () => Iterable<Bean>
}

/**
 * The most beans scanned for one HTTP request, across all its patterns. At 0.33 µs each, this is
 * 100 ms.
 */
const visitedMax = 300_000
/** The most beans that one pattern may match. Each adds up to 300 bytes to the response. */
const foundMax = 20_000

/** Looks up JMX MBeans for one Jolokia HTTP request. Each source's beans are built on first use. */
export class BeanTable {
  readonly #sources: readonly BeanSource[]
  readonly #beans = new Map<BeanSource, readonly Bean[]>()
  readonly #byName = new Map<BeanSource, ReadonlyMap<string, Bean>>()
  #visited = 0

  constructor(sources: readonly BeanSource[]) {
    this.#sources = sources
  }

  find(objectName: ObjectName): Bean | undefined {
    const name = nameText(objectName.domain, sortProperties(objectName.properties))
    for (const source of this.#sources.filter(each => mayMatch(each, objectName))) {
      let byName = this.#byName.get(source)
      if (byName === undefined) {
        byName = new Map(
          this.#beansOf(source).map(bean => [
            nameText(bean.domain, sortProperties(bean.properties)),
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
    for (const source of this.#sources.filter(each => mayMatch(each, pattern))) {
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

/** Returns false if no bean of the source can match, so that its beans need not be built. */
function mayMatch({ domain, common }: BeanSource, objectName: ObjectName): boolean {
  if (domain !== null && !matchesWildcard(domain, objectName.domain)) return false
  return objectName.properties.every(([key, value]) => {
    const commonProperty = common.find(([other]) => other === key)
    return commonProperty === undefined || matchesWildcard(commonProperty[1], value)
  })
}
