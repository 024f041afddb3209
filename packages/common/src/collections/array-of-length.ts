/**
 * Returns an array that the caller fills by index. The first `push` to an empty array allocates 17
 * slots, which is most of the garbage of a request with one partition.
 */
// oxlint-disable-next-line unicorn/no-new-array -- `Array.from` is many times slower
export const arrayOfLength = <Item>(length: number): Item[] => new Array<Item>(length)
