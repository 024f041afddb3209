import type { RefObject, VNode } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { formatTime } from '../format.ts'
import type { Tone } from './state.tsx'

/** Evenly spaced samples, oldest first. Null is a gap. */
export type Samples = readonly (number | null)[]

const highest = (values: Samples): number =>
  values.reduce<number>((max, value) => Math.max(max, value ?? 0), 0)

/** The `d` of a path through the samples, with zero at the bottom. A lone sample is a dot. */
export function linePath(
  values: Samples,
  width: number,
  height: number,
  top = highest(values),
): string {
  const step = width / Math.max(1, values.length - 1)
  const points = values.map((value, index) => {
    if (value === null) return ''
    const y = height - (top === 0 ? 0 : (value / top) * height)
    const point = `${(index * step).toFixed(1)} ${y.toFixed(1)}`
    return (values[index - 1] ?? null) === null ? `M${point}h0` : `L${point}`
  })
  return points.join('')
}

interface SparklineProps {
  readonly values: Samples
  readonly tone?: Tone | undefined
}

/**
 * A small chart for a table cell. It is hidden from screen readers, which read the adjacent number
 * instead.
 */
export function Sparkline({ values, tone = 'good' }: SparklineProps): VNode {
  const known = values.filter(value => value !== null)
  // Scale so that a constant value is drawn in the middle of the row.
  const top = highest(values) + Math.min(highest(values), ...known)
  const path =
    known.length === 0
      ? 'M0 16H96'
      : linePath(known.length === 1 ? [...known, ...known] : values, 96, 16, top)
  return (
    <svg width="96" height="20" viewBox="0 -2 96 20" aria-hidden="true">
      <path class={known.length === 0 ? 'hair dashed' : `curve ${tone}`} d={path} />
    </svg>
  )
}

/** Tracks an element's width in pixels, so that an SVG can be drawn without stretching its text. */
export function useWidth<E extends Element = HTMLDivElement>(): readonly [
  RefObject<E | null>,
  number,
] {
  const element = useRef<E>(null)
  const [width, setWidth] = useState(0)
  useLayoutEffect(() => {
    if (element.current === null) return undefined
    setWidth(element.current.clientWidth)
    const observer = new ResizeObserver(([entry]) => setWidth(entry?.target.clientWidth ?? 0))
    observer.observe(element.current)
    return () => observer.disconnect()
  }, [])
  return [element, width]
}

interface ChartProps extends SparklineProps {
  readonly label: string
  /** The times of the first and the last sample. */
  readonly fromMs: number
  readonly toMs: number
  readonly format: (value: number) => string
  readonly height?: number
}

/** A time series chart that shows the value under the pointer. */
export function Chart(props: ChartProps): VNode {
  const { label, values, fromMs, toMs, format, tone = 'good', height = 120 } = props
  const [frame, width] = useWidth()
  const [hoveredIndex, setHoveredIndex] = useState<number | null>(null)
  const last = Math.max(1, values.length - 1)
  const top = highest(values)
  const topText = values.some(each => each !== null) ? format(top) : 'unknown'
  const current = values.at(-1) ?? null
  const value = hoveredIndex === null ? null : (values[hoveredIndex] ?? null)
  const x = ((hoveredIndex ?? 0) / last) * width
  return (
    <div ref={frame}>
      <svg
        width="100%"
        height={height + 40}
        role="img"
        aria-label={`${label}: current ${current === null ? 'unknown' : format(current)}, maximum ${topText}`}
        onPointerMove={({ clientX, currentTarget }) =>
          setHoveredIndex(
            Math.round(((clientX - currentTarget.getBoundingClientRect().left) / width) * last),
          )
        }
        onPointerLeave={() => setHoveredIndex(null)}
      >
        <text y="12">{topText}</text>
        <g transform="translate(0 20)">
          <path class="grid" d={`M0 0H${width}M0 ${height / 2}H${width}`} />
          <path class="hair" d={`M0 ${height}H${width}`} />
          <path class={`curve ${tone}`} d={linePath(values, width, height)} />
          <text y={height + 17}>{formatTime(fromMs)}</text>
          <text y={height + 17} x={width} text-anchor="end">
            {formatTime(toMs)}
          </text>
          {value !== null && <path class="hair" d={`M${x} 0V${height}`} />}
        </g>
        {value !== null && (
          <text class="ink" x={width} y="12" text-anchor="end">
            {format(value)} at {formatTime(fromMs + (x / width) * (toMs - fromMs))}
          </text>
        )}
      </svg>
    </div>
  )
}
