/**
 * Draws the log tail of each of a partition's replicas as a row of cells, with markers for the high
 * watermark and other offsets. In the API's response, `copies` holds the state of each replica, and
 * `isSilent` marks an unresponsive node.
 */
import type { PartitionSnapshot } from '@trimaran/console/topics/partitions'
import type { VNode } from 'preact'
import { formatNumber, pluralize } from '../format.ts'
import { classes, useWidth, escapeInvisible } from '../kit/index.ts'
import {
  buildCells,
  highWatermarkOf,
  leaderOf,
  buildSpans,
  type Cell,
  type Span,
} from './log-cells.ts'
import { divergentRecordsOf, formatReplicaRole } from './log-labels.ts'

/** A consumer group and its committed offset in this partition. */
export interface GroupOffset {
  readonly group: string
  readonly offset: number
}

/** The distance between the origins of adjacent cells, in pixels. */
const cellSpacingPx = 33
const cellsMax = 20
const characterPx = 6.6
const compactNumber = new Intl.NumberFormat('en', {
  notation: 'compact',
  maximumSignificantDigits: 2,
})

/**
 * The diagram's geometry. In a narrow diagram, node names are above their cells instead of to the
 * left.
 */
interface Frame {
  readonly width: number
  readonly isNarrow: boolean
  readonly left: number
  readonly rowPx: number
  readonly spans: readonly Span[]
  offsetToX(offset: number): number
}

function computeFrame(snapshot: PartitionSnapshot, width: number): Frame {
  const isNarrow = width < 560
  const left = isNarrow ? 0 : 134
  const endPx = isNarrow ? 4 : 44 + formatNumber(highWatermarkOf(snapshot)).length * characterPx
  const spans = buildSpans(
    snapshot,
    Math.max(4, Math.min(cellsMax, Math.floor((width - left - endPx) / cellSpacingPx))),
  )
  const offsetToX = (offset: number): number => {
    const at = spans.findIndex(({ to }) => offset < to)
    const span = spans[at]
    const cellPosition =
      span === undefined
        ? spans.length
        : at + Math.max(0, offset - span.from) / (span.to - span.from)
    return Math.max(1, left + cellPosition * cellSpacingPx - 1.5)
  }
  return { width, isNarrow, left, rowPx: isNarrow ? 60 : 48, spans, offsetToX }
}

interface OffsetMarker {
  readonly offset: number
  readonly text: string
  readonly isMain?: boolean
}

function buildMarkers(
  snapshot: PartitionSnapshot,
  readers: readonly GroupOffset[],
  { spans }: Frame,
): OffsetMarker[] {
  const leader = leaderOf(snapshot)
  const highWatermark = highWatermarkOf(snapshot)
  // Without a leader, the replicas that respond give only a lower bound.
  const lowerBound = highWatermark === 0 ? 'unknown' : `at least ${formatNumber(highWatermark)}`
  const value = snapshot.highWatermark === null ? lowerBound : formatNumber(highWatermark)
  const markers: OffsetMarker[] = [
    { offset: highWatermark, text: `High watermark ${value}`, isMain: true },
  ]
  if (leader !== null && leader.lastStableOffset < highWatermark)
    markers.push({
      offset: leader.lastStableOffset,
      text: `Open transaction from ${formatNumber(leader.lastStableOffset)}`,
    })
  const epochStart =
    leader?.epochs.find(({ epoch }) => epoch === leader.leaderEpoch)?.startOffset ??
    leader?.logEndOffset ??
    0
  if (leader !== null && epochStart > (spans[0]?.from ?? 0))
    markers.push({
      offset: epochStart,
      text: `Epoch ${leader.leaderEpoch} starts at ${formatNumber(epochStart)}`,
    })
  for (const { group, offset } of readers) {
    const name = escapeInvisible(group)
    markers.push({
      offset,
      text: `${name.length > 24 ? `${name.slice(0, 23)}…` : name} is at ${formatNumber(offset)}`,
    })
  }
  return markers
}

/** Places each label on the first line where it overlaps no other label. */
function placeLabels(markers: readonly OffsetMarker[], { offsetToX, width, spans }: Frame) {
  const lines: (readonly [from: number, to: number])[][] = []
  return markers.map(marker => {
    const isBefore = marker.offset < (spans[0]?.from ?? 0)
    const text = isBefore ? `← ${marker.text}` : marker.text
    const x = offsetToX(marker.offset)
    const size = text.length * (marker.isMain ? 7.4 : characterPx) + 8
    const isLeft = !isBefore && x - size >= 0 && (marker.isMain !== true || x + size > width)
    const from = isLeft ? x - size : Math.max(0, Math.min(x, width - size))
    let line = lines.findIndex(taken =>
      taken.every(([a, b]) => from + size + 6 < a || from > b + 6),
    )
    if (line < 0) line = lines.push([]) - 1
    lines[line]?.push([from, from + size])
    return {
      ...marker,
      text,
      x,
      textX: isLeft ? x - 8 : from + (isBefore ? 0 : 8),
      isLeft,
      isBefore,
      line,
    }
  })
}

function CellAt({
  cell,
  x,
  y,
}: {
  readonly cell: Cell
  readonly x: number
  readonly y: number
}): VNode {
  const size = cell.to - cell.from
  const textClass = { older: 'ink', leads: 'on-fill', pending: 'teal', divergent: 'amber' }[
    cell.fillClass
  ]
  return (
    <g transform={`translate(${x} ${y})`} text-anchor="middle">
      <title>
        {size === 1
          ? `Offset ${formatNumber(cell.from)}`
          : `Offsets ${formatNumber(cell.from)} to ${formatNumber(cell.to - 1)}`}
      </title>
      <rect class={cell.fillClass} x=".5" y=".5" width="29" height="31" rx="5" />
      <text class={textClass} x="15" y={size === 1 ? 20 : 15}>
        {cell.epoch}
      </text>
      {size > 1 && (
        <text class={`${textClass} many`} x="15" y="26">
          ×{compactNumber.format(size)}
        </text>
      )}
    </g>
  )
}

interface RowProps {
  readonly snapshot: PartitionSnapshot
  readonly copy: PartitionSnapshot['copies'][number]
  readonly frame: Frame
  readonly y: number
}

function Row({ snapshot, copy: replicaView, frame, y }: RowProps): VNode {
  const { nodeId, isSilent, logEndOffset } = replicaView
  const { isNarrow, left, spans, width, offsetToX } = frame
  const isOut = snapshot.leaderId === null || !snapshot.isr.includes(nodeId)
  const tone = isSilent || isOut ? 'amber' : nodeId === snapshot.leaderId ? 'teal' : ''
  const cells = buildCells(snapshot, replicaView, spans).map(cell =>
    cell !== null && isSilent && cell.fillClass !== 'divergent'
      ? { ...cell, fillClass: 'older' as const }
      : cell,
  )
  const endX = cells.some(Boolean) ? offsetToX(logEndOffset ?? 0) + 12 : left
  return (
    <g>
      <text class="strong halo" y={y + (isNarrow ? -7 : 12)}>
        Node {nodeId}
      </text>
      <text
        class={classes(tone, 'halo')}
        x={isNarrow ? 48 + String(nodeId).length * 8 : 0}
        y={y + (isNarrow ? -7 : 29)}
      >
        {formatReplicaRole(snapshot, replicaView)}
      </text>
      {cells.map(
        (cell, at) => cell && <CellAt key={at} cell={cell} x={left + at * cellSpacingPx} y={y} />,
      )}
      {logEndOffset === null && (
        <text class="halo" x={left} y={y + 20}>
          {isSilent ? 'Log state unknown.' : 'Log state not reported.'}
        </text>
      )}
      {logEndOffset !== null && (
        <text
          class="halo"
          x={isNarrow ? Math.floor((width - 4) / cellSpacingPx) * cellSpacingPx - 8 : endX}
          y={y + (isNarrow ? -7 : 20)}
          text-anchor={isNarrow ? 'end' : 'start'}
        >
          LEO <tspan class="ink">{formatNumber(logEndOffset)}</tspan>
        </text>
      )}
    </g>
  )
}

/** The offsets above the cells, as many as fit. */
function Ruler({
  frame: { spans, left, width },
  y,
}: {
  readonly frame: Frame
  readonly y: number
}): VNode {
  const sizePx = formatNumber(spans.at(-1)?.from).length * characterPx
  const step = Math.max(5, Math.ceil((sizePx + 16) / cellSpacingPx))
  const ticks = spans
    .map((span, at) => ({ span, at, x: left + at * cellSpacingPx }))
    .filter(({ at, x }) => at % step === 0 && x + sizePx < width)
  return (
    <g>
      {ticks.map(({ span, x }) => (
        <text key={x} class="halo" x={x + 1} y={y}>
          {formatNumber(span.from)}
        </text>
      ))}
    </g>
  )
}

const OffsetMarkers = ({
  markers,
  bottom,
}: {
  readonly markers: ReturnType<typeof placeLabels>
  readonly bottom: number
}): VNode => (
  <>
    {markers.map(
      ({ x, line, isMain, isBefore }) =>
        isBefore || (
          <path class={isMain ? 'mark' : 'hair dashed'} d={`M${x} ${line * 17 + 2}V${bottom}`} />
        ),
    )}
    {markers.map(({ text, textX, line, isLeft, isMain }) => (
      <text
        class={classes('halo', isMain ? 'strong' : 'ink')}
        x={textX}
        y={line * 17 + 13}
        text-anchor={isLeft ? 'end' : 'start'}
      >
        {text}
      </text>
    ))}
  </>
)

export function ReplicaDiagram({
  snapshot,
  readers,
}: {
  readonly snapshot: PartitionSnapshot
  readonly readers: readonly GroupOffset[]
}): VNode {
  const [element, width] = useWidth()
  const frame = computeFrame(snapshot, width)
  const markers = placeLabels(buildMarkers(snapshot, readers, frame), frame)
  // Reserve two lines, so that the rows do not shift as labels pass each other.
  const rulerY = Math.max(2, ...markers.map(({ line }) => line + 1)) * 17 + 14
  const top = rulerY + (frame.isNarrow ? 26 : 8)
  const bottom = top + (snapshot.copies.length - 1) * frame.rowPx + 38
  const [divergent] = snapshot.copies.flatMap(replicaView => {
    const records = divergentRecordsOf(replicaView)
    return records === null ? [] : [{ ...records, nodeId: replicaView.nodeId }]
  })
  const ends = snapshot.copies.map(
    replicaView =>
      `Node ${replicaView.nodeId}: ${formatReplicaRole(snapshot, replicaView)}; log end offset ${formatNumber(replicaView.logEndOffset)}.`,
  )
  const note =
    divergent &&
    `Node ${divergent.nodeId} will truncate ${pluralize(divergent.all, 'record')} when it rejoins.`
  return (
    <div ref={element}>
      <svg
        class="logs"
        width="100%"
        height={bottom + 18}
        role="img"
        aria-label={[...ends, ...markers.map(({ text }) => `${text}.`)].join(' ')}
      >
        <OffsetMarkers markers={markers} bottom={bottom} />
        <Ruler frame={frame} y={rulerY} />
        {snapshot.copies
          .toSorted((a, b) => a.nodeId - b.nodeId)
          .map((replicaView, at) => (
            <Row
              key={replicaView.nodeId}
              snapshot={snapshot}
              copy={replicaView}
              frame={frame}
              y={top + at * frame.rowPx}
            />
          ))}
        {divergent && note && (
          <text
            class="amber"
            x={Math.max(
              0,
              Math.min(frame.offsetToX(divergent.from) + 4, width - note.length * characterPx),
            )}
            y={bottom + 13}
          >
            {note}
          </text>
        )}
      </svg>
    </div>
  )
}
