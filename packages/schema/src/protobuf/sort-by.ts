/** A stable sort that does not depend on the locale, because its results are stored. */
export const sortBy = <T>(items: readonly T[], keyOf: (item: T) => string | number): T[] =>
  items
    .map(item => ({ item, key: keyOf(item) }))
    .sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key))
    .map(({ item }) => item)
