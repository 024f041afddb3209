/** Ranges of reserved numbers and of extension numbers. */
import type { DescriptorProto, EnumDescriptorProto } from '@bufbuild/protobuf/wkt'
import { fieldNumberMax, int32Max } from './descriptors.ts'
import { sortBy } from './sort-by.ts'

/** The end is inclusive, as in the source and in enum descriptors. */
export interface Range {
  readonly start: number
  readonly end: number
}

/** Converts a range of a message descriptor, whose end is exclusive. */
export const inclusive = ({ start, end }: Range): Range => ({ start, end: end - 1 })

/** The value of `max` in a range. */
export function numberMaxOf(type: DescriptorProto | EnumDescriptorProto): number {
  if (type.$typeName === 'google.protobuf.EnumDescriptorProto') return int32Max
  return type.options?.messageSetWireFormat ? int32Max - 1 : fieldNumberMax
}

/** Sorts ranges, and joins those that are adjacent or overlap. */
export function mergeRanges(ranges: readonly Range[]): Range[] {
  const merged: { start: number; end: number }[] = []
  for (const { start, end } of sortBy(ranges, range => range.start)) {
    const last = merged.at(-1)
    if (last !== undefined && start <= last.end + 1) last.end = Math.max(last.end, end)
    else merged.push({ start, end })
  }
  return merged
}
