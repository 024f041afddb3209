/** The report of the client rates. The built package loads this on first use. */
export { reportClientRates } from './client-rates/report.ts'
