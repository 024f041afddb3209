/**
 * Formats a number like Java's `Double.toString`: always with a decimal point, and with an exponent
 * below 0.001 or from 10,000,000 up.
 */
export function formatJavaDouble(value: number, shortest: string = String(value)): string {
  const size = Math.abs(value)
  if (!Number.isFinite(value) || Number.isNaN(value)) return String(value)
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  if (size >= 1e-3 && size < 1e7) return shortest.includes('.') ? shortest : `${shortest}.0`
  const [digits = '', exponent = ''] = Number(shortest).toExponential().split('e')
  return `${digits.includes('.') ? digits : `${digits}.0`}E${Number(exponent)}`
}
