/**
 * Formats the address as Java prints it, since tools show it. IPv4 within IPv6 is shown as IPv4.
 */
export const clientHost = (remoteAddress: string): string =>
  `/${remoteAddress.replace(/^::ffff:/i, '')}`
