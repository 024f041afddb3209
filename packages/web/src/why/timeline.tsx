/**
 * The timeline of the Why screen. Each lane is a horizontal row for one node or one kind of event.
 * It shows instantaneous events as dots (marks), and conditions that last as bars (spans).
 */
import type { TimelineLane, TimelineMarker, TimelineSpan } from '@trimaran/diagnostics/timeline'
import type { VNode } from 'preact'
import type { ResponseOf } from '../api.ts'
import { formatTime, formatDate, formatRate } from '../format.ts'
import { classes, linePath, type Samples, useWidth, escapeInvisible } from '../kit/index.ts'
import { characterPx, placeLabels, computeTicks } from './axis.ts'

type Why = ResponseOf<'why'>

const lanePx = 27
const topPx = 38
const writesPx = 44

/** The CSS classes for each severity (see style/6-drawings.css). */
const backgroundClasses = {
  good: 'pale',
  plain: 'track',
  warn: 'warning-background',
  bad: 'error-background',
}
const textClasses = { good: 'teal', plain: 'ink', warn: 'amber', bad: 'red' }
const ranks = { good: 0, plain: 1, warn: 2, bad: 3 }

/** Returns true for the lanes that show a thin line while nothing is wrong. */
const hasLine = (key: string): boolean => key.startsWith('node-') || key === 'inSync'

interface Scale {
  readonly width: number
  readonly timeToX: (timeMs: number) => number
}

interface Selection {
  /** The event IDs of the displayed incident. `id` is the selected one. */
  readonly ids: ReadonlySet<string>
  readonly id: string | undefined
  readonly onSelect: (eventId: string) => void
}

const isSpan = (item: TimelineMarker): item is TimelineSpan => 'endMs' in item

function layOutLaneItems(
  lane: TimelineLane,
  timeToX: Scale['timeToX'],
  chosen: Selection,
): TimelineMarker[] {
  const rankItem = (item: TimelineMarker): number =>
    Number(item.eventId === chosen.id) * 16 +
    Number(isSpan(item) && item.endMs === null) * 8 +
    Number(chosen.ids.has(item.eventId)) * 4 +
    ranks[item.severity]
  // Among items within a few pixels of each other, draw only the most important.
  const items: TimelineMarker[] = []
  for (const item of [...lane.spans, ...lane.marks].sort(
    (a, b) => rankItem(b) - rankItem(a) || b.time - a.time,
  ))
    if (items.every(other => Math.abs(timeToX(other.time) - timeToX(item.time)) > 7))
      items.push(item)
  return items
}

interface LaneProps {
  readonly lane: TimelineLane
  readonly scale: Scale
  readonly chosen: Selection
}

function LaneRow({ lane, scale: { width, timeToX }, chosen }: LaneProps): VNode {
  const endX = ({ endMs }: TimelineSpan): number => (endMs === null ? width : timeToX(endMs))
  const items = layOutLaneItems(lane, timeToX, chosen)
  const labels = placeLabels(
    items.map(item => ({
      x: timeToX(item.time),
      label: escapeInvisible(item.label),
      ...(isSpan(item) && { endX: endX(item) }),
    })),
    width,
  )
  return (
    <>
      {hasLine(lane.key) && <rect class="follows" y="-2" width={width} height="4" rx="2" />}
      {lane.spans.map(span => (
        <rect
          class={classes('span', backgroundClasses[span.severity])}
          x={timeToX(span.time)}
          y="-9"
          width={Math.max(2, endX(span) - timeToX(span.time))}
          height="18"
          rx="4"
          onClick={() => chosen.onSelect(span.eventId)}
        >
          <title>{escapeInvisible(span.label)}</title>
        </rect>
      ))}
      {items.map((item, index) => {
        const label = labels[index]
        const isInIncident = chosen.ids.has(item.eventId)
        const x = timeToX(item.time)
        const background = lane.spans.findLast(
          span => label && timeToX(span.time) <= label.x && label.x <= endX(span),
        )
        return (
          <g class="item" onClick={() => chosen.onSelect(item.eventId)}>
            <title>{`${formatTime(item.time)} ${escapeInvisible(item.label)}`}</title>
            {label && !background && <path class="gap" d={`M${x} 0H${label.x}`} />}
            {label && (
              <text
                class={classes(
                  'halo',
                  background && `on-${backgroundClasses[background.severity]}`,
                  isSpan(item) ? textClasses[item.severity] : isInIncident && 'ink',
                )}
                x={label.x}
                y="4"
                text-anchor={label.isLeft ? 'end' : 'start'}
              >
                {label.text}
              </text>
            )}
            {x > 0 && (
              <circle
                class={classes(
                  'dot',
                  isInIncident && 'in-incident',
                  item.eventId === chosen.id && 'selected',
                )}
                cx={x}
                r="5"
              />
            )}
            {x > 0 && item.eventId === chosen.id && <circle class="ring" cx={x} r="8" />}
          </g>
        )
      })}
    </>
  )
}

interface AxisProps {
  readonly why: Why
  readonly scale: Scale
  readonly height: number
  readonly markedMs: number | undefined
}

function Axis({
  why: { fromMs, toMs },
  scale: { width, timeToX },
  height,
  markedMs,
}: AxisProps): VNode {
  const { stepMs, times } = computeTicks(fromMs, toMs, width / 120)
  const formatTick = (time: number): string =>
    stepMs >= 86_400_000
      ? formatDate(time).slice(5)
      : formatTime(time, stepMs < 60_000 ? 's' : 'min').slice(stepMs < 60_000 ? -8 : -5)
  const isMarked = markedMs !== undefined && markedMs >= fromMs
  const markedText = isMarked ? formatTime(markedMs) : ''
  const half = (markedText.length * characterPx) / 2 + 6
  const markedX = isMarked ? Math.max(half, Math.min(width - half, timeToX(markedMs))) : -Infinity
  const isFree = (x: number): boolean => Math.abs(x - markedX) > half + 30
  return (
    <>
      {times.map(time => (
        <>
          <path class="grid" d={`M${timeToX(time)} 22V${height}`} />
          {isFree(timeToX(time)) && timeToX(time) < width - 56 && (
            <text x={timeToX(time)} y="13" text-anchor="middle">
              {formatTick(time)}
            </text>
          )}
        </>
      ))}
      {isFree(width - 4) && (
        <text class="teal" x={width} y="13" text-anchor="end">
          now
        </text>
      )}
      {isMarked && (
        <text class="strong" x={markedX} y="13" text-anchor="middle">
          {markedText}
        </text>
      )}
    </>
  )
}

/**
 * Draws the write rate. Sampling starts when the console is first opened, so it may cover only the
 * end of the axis.
 */
function Writes({
  why: { writes, lanes, toMs },
  scale: { width, timeToX },
}: {
  readonly why: Why
  readonly scale: Scale
}): VNode {
  const x = timeToX(writes.fromMs)
  const pathOf = (values: Samples): string => linePath(values, width - x, writesPx - 8)
  // The line has a gap where the rate is unknown, but the area below it must be one closed shape.
  const outline = pathOf(writes.points.map(value => value ?? 0))
  const rejections = lanes
    .flatMap(({ key, spans }) => (key === 'inSync' || key === 'leaders' ? spans : []))
    .filter(({ severity }) => severity === 'bad')
  const since = x > 320 ? `, sampled since ${formatTime(writes.fromMs)}` : ''
  return (
    <>
      <path class="grid" d={`M0 ${writesPx}H${width}`} />
      {writes.points.length > 1 && (
        <g transform={`translate(${x} 8)`}>
          <path class="pale" d={`${outline}V${writesPx - 8}H0Z`} />
          <path class="curve" d={pathOf(writes.points)} />
        </g>
      )}
      {rejections.map(({ time, endMs }) => (
        <rect
          class="refuses"
          x={timeToX(time)}
          y={writesPx - 3}
          width={Math.max(2, timeToX(endMs ?? toMs) - timeToX(time))}
          height="3"
        />
      ))}
      <text class={classes(x > 8 && 'halo')} x="8" y={writesPx - 9}>
        {formatRate(writes.perSecond)} records/s
        {writes.isHistoryDropped ? ', too many topics for a chart' : since}
      </text>
    </>
  )
}

interface TimelineProps {
  readonly why: Why
  readonly chosen: Selection
  /** The time of the selected event. */
  readonly markedMs: number | undefined
}

export function Timeline({ why, chosen, markedMs }: TimelineProps): VNode {
  const [frame, frameWidth] = useWidth()
  const { lanes, fromMs, toMs } = why
  const namesPx = frameWidth < 600 ? 64 : 104
  const width = Math.max(1, frameWidth - namesPx)
  const timeToX = (timeMs: number): number =>
    Math.max(0, Math.min(1, (timeMs - fromMs) / (toMs - fromMs))) * width
  const scale = { width, timeToX }
  const writesY = topPx + lanes.length * lanePx
  const height = writesY + writesPx
  return (
    <section class="card timeline">
      <div ref={frame}>
        <svg
          width="100%"
          height={height + 2}
          role="img"
          aria-label="Timeline. The same events are listed below."
        >
          {lanes.map(({ name }, index) => (
            <text class="ink" y={topPx + index * lanePx + 4}>
              {name}
            </text>
          ))}
          <text class="ink" y={writesY + 30}>
            Writes
          </text>
          <g transform={`translate(${namesPx} 0)`}>
            <Axis why={why} scale={scale} height={height} markedMs={markedMs} />
            <g transform={`translate(0 ${writesY})`}>
              <Writes why={why} scale={scale} />
            </g>
            {markedMs !== undefined && markedMs >= fromMs && (
              <path class="mark" d={`M${timeToX(markedMs)} 22V${height}`} />
            )}
            {lanes.map((lane, index) => (
              <g key={lane.key} transform={`translate(0 ${topPx + index * lanePx})`}>
                <LaneRow lane={lane} scale={scale} chosen={chosen} />
              </g>
            ))}
          </g>
        </svg>
      </div>
    </section>
  )
}
