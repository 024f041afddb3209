import type { Rates } from '@trimaran/console/rates'
import type { RateSeries } from '@trimaran/console/authorized-view'
import type { MeterRow } from '@trimaran/console/traffic'
import type { VNode } from 'preact'
import { formatSize, formatByteRate, formatNumber, formatRate } from '../format.ts'
import { Card, Chart, Empty, Table } from '../kit/index.ts'

interface TrafficProps {
  readonly rates: Rates
  readonly curves: RateSeries
  readonly curvesFromMs: number
  readonly sampledMs: number
}

const charts = [
  ['records', 'Records in', (value: number | null): string => `${formatRate(value)}/s`],
  ['bytesIn', 'Bytes in', formatByteRate],
  ['bytesOut', 'Bytes out', formatByteRate],
] as const

export function Charts({ rates, curves, curvesFromMs, sampledMs }: TrafficProps): VNode {
  const drawn = charts.filter(([key]) => curves[key].length > 1)
  if (drawn.length === 0) {
    return (
      <Card>
        <Empty title="No traffic history yet">
          History starts with the first traffic after the console is opened, and covers one hour.
        </Empty>
      </Card>
    )
  }
  if (drawn.every(([key]) => curves[key].every(point => point === null))) {
    return (
      <Card>
        <Empty title="No traffic history is kept for this topic">
          The console already keeps it for as many topics as its memory allows. A higher
          memory.limit.bytes allows up to 2,000.
        </Empty>
      </Card>
    )
  }
  return (
    <div class="thirds">
      {drawn.map(([key, title, format]) => (
        <Card
          key={key}
          title={title}
          note={rates[key] !== null && `${format(rates[key])} now`}
          padded
        >
          <Chart
            label={title}
            values={curves[key]}
            fromMs={curvesFromMs}
            toMs={sampledMs}
            format={format}
          />
        </Card>
      ))}
    </div>
  )
}

const meterNames: Readonly<Record<MeterRow['name'], string>> = {
  messagesIn: 'Records in',
  bytesIn: 'Bytes in',
  bytesOut: 'Bytes out',
  bytesRejected: 'Bytes rejected (too large)',
  failedProduceRequests: 'Failed produce requests',
  failedFetchRequests: 'Failed fetch requests',
}

const isBytes = (row: MeterRow): boolean => row.name.startsWith('bytes')

export const Meters = ({ rows }: { readonly rows: readonly MeterRow[] }): VNode => (
  <Card title="Average rates" note="per second, as reported by the nodes">
    <Table
      label="Average rates"
      rows={rows}
      rowKey={row => row.name}
      empty={<Empty title="These brokers do not report average rates" />}
      columns={[
        { title: 'Metric', cell: row => meterNames[row.name] },
        ...['1 min', '5 min', '15 min'].map((title, at) => ({
          title,
          isNumber: true,
          cell: (row: MeterRow) => (isBytes(row) ? formatSize : formatRate)(row.rates[at]),
        })),
        {
          title: 'Total since startup',
          isNumber: true,
          cell: row => (isBytes(row) ? formatSize : formatNumber)(row.count),
        },
      ]}
    />
  </Card>
)
