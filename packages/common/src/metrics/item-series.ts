import { scanInSteps, type Steps } from '../scheduling/steps.ts'
import { collectText, headerText, withBraces, type WriteText } from './prometheus-text.ts'
import { SeriesLimit } from './series-limit.ts'

export { itemSeriesMax } from './series-limit.ts'

/**
 * A Prometheus gauge with one series per item, such as a partition or a consumer group. It is
 * computed on each scrape, because there may be tens of thousands of series.
 */
export interface PerItemGauge<T> {
  readonly name: string
  readonly help: string
  /** The name of Kafka's bean for the same value, if there is one. */
  readonly beanName?: string
  /** Returns undefined if the value is unknown on this broker. */
  readonly value: (item: T) => number | undefined
  /** False for values that cannot be summed, such as ids. */
  readonly isSummable?: false
}

/** An aggregation level: items with the same key are summed into one series. */
export interface AggregationLevel<T> {
  readonly getKey: (item: T) => string
  /** Items with equal keys must get equal labels. */
  readonly formatLabels: (item: T) => string
}

interface Row<T> {
  /** The first item, from which the labels are formatted. */
  readonly item: T
  /** By family. One unknown value makes a sum NaN, because a smaller sum would be wrong. */
  readonly sums: number[]
}

/**
 * Collects the series of some gauges in one pass over their items. It sums at every level that
 * still fits the series limit, so its memory does not grow with the number of items.
 */
export class ItemSeries<T> {
  readonly #families: readonly PerItemGauge<T>[]
  readonly #labelsOf: (item: T) => string
  readonly #limit: SeriesLimit
  #count = 0
  /** Null once there are too many items. */
  #items: Row<T>[] | null = []
  readonly #levels: { readonly level: AggregationLevel<T>; readonly rows: Map<string, Row<T>> }[]
  #total: Row<T> | undefined
  /** The values of the item that is being added. */
  readonly #values: number[] = []

  /** `levels` go from the finest to the coarsest. */
  constructor(
    families: readonly PerItemGauge<T>[],
    labelsOf: (item: T) => string,
    levels: readonly AggregationLevel<T>[] = [],
    limit = new SeriesLimit(),
  ) {
    this.#limit = limit
    this.#families = families
    this.#labelsOf = labelsOf
    this.#levels = levels.map(level => ({ level, rows: new Map() }))
    while (this.#values.length < families.length) this.#values.push(Number.NaN)
  }

  add(item: T): void {
    let index = 0
    for (const { value } of this.#families) this.#values[index++] = value(item) ?? Number.NaN
    if (++this.#count > this.#limit.max) this.#items = null
    this.#items?.push(this.#newRow(item))
    for (const { level, rows } of this.#levels) {
      if (rows.size > this.#limit.max) continue
      const key = level.getKey(item)
      const row = rows.get(key)
      if (row === undefined) rows.set(key, this.#newRow(item))
      else this.#addTo(row)
    }
    if (this.#total === undefined) this.#total = this.#newRow(item)
    else this.#addTo(this.#total)
  }

  *write(write: WriteText): Steps {
    if (this.#total === undefined) return
    this.#limit.admits(this.#families[0]?.name ?? '', this.#count)
    const [rows, labelsOf] = this.#finestRows(this.#total)
    const series: { readonly labels: string; readonly sums: number[] }[] = []
    yield* scanInSteps(rows, ({ item, sums }) =>
      // Unlike concatenation, `join` returns a flat string, which each family copies faster.
      series.push({ labels: [withBraces(labelsOf(item)), ' '].join(''), sums }),
    )
    for (const [index, { name, help, isSummable }] of this.#families.entries()) {
      if (this.#items === null && isSummable === false) continue
      write(headerText(name, 'gauge', help))
      yield* scanInSteps(series, ({ labels, sums }) => {
        const sum = sums[index] as number
        if (!Number.isNaN(sum)) write(`${name}${labels}${sum === Infinity ? '+Inf' : sum}\n`)
      })
    }
  }

  #finestRows(total: Row<T>): [rows: Iterable<Row<T>>, labelsOf: (item: T) => string] {
    if (this.#items !== null) return [this.#items, this.#labelsOf]
    const finest = this.#levels.find(({ rows }) => rows.size <= this.#limit.max)
    return finest ? [finest.rows.values(), finest.level.formatLabels] : [[total], () => '']
  }

  #newRow(item: T): Row<T> {
    return { item, sums: this.#values.slice() }
  }

  #addTo({ sums }: Row<T>): void {
    for (let index = 0; index < sums.length; index++)
      sums[index] = (sums[index] as number) + (this.#values[index] as number)
  }
}

export function* writePerItemGauges<T>(
  write: WriteText,
  families: readonly PerItemGauge<T>[],
  items: Iterable<T>,
  labelsOf: (item: T) => string,
  limit?: SeriesLimit,
): Steps {
  const series = new ItemSeries(families, labelsOf, [], limit)
  yield* scanInSteps(items, item => series.add(item))
  yield* series.write(write)
}

/** Does not yield, so it is only for a few items. */
export const formatPerItemGauges = <T>(
  families: readonly PerItemGauge<T>[],
  items: readonly T[],
  labelsOf: (item: T) => string,
): string => collectText(write => writePerItemGauges(write, families, items, labelsOf))
