/**
 * How long the health status reports a data loss, unless the records are restored. A loss is a
 * single event, so it must stay visible long enough for an operator to see it.
 */
export const dataLossReportWindowMs = 3_600_000
