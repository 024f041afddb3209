import type { LogEvent } from '@trimaran/common'
import { headerText, type SeriesLimit } from '@trimaran/common/metrics'

/** The need at each node's last warning. It is repeated only if that doubles. */
const loggedNeeds = new WeakMap<object, number>()

export function logExceededLimit(node: object, limit: SeriesLimit, logEvent: LogEvent): void {
  const { max, needed, exceededBy } = limit
  if (needed <= max || needed < 2 * (loggedNeeds.get(node) ?? 0)) return
  loggedNeeds.set(node, needed)
  logEvent('warn', 'metrics are aggregated, because they exceed the series limit', {
    limit: max,
    needed,
    metrics: exceededBy,
    hint: "raise metrics.series.max to get every series. Each group's lag per topic is complete",
  })
}

const gaugeText = (name: string, help: string, value: number): string =>
  `${headerText(name, 'gauge', help)}${name} ${value}\n`

export const seriesLimitText = ({ max, needed }: SeriesLimit): string =>
  gaugeText('trimaran_metrics_series_limit', 'The value of metrics.series.max', max) +
  gaugeText(
    'trimaran_metrics_series_needed',
    'The lowest series limit at which no metric is aggregated',
    needed,
  )
