/** Returns true for the properties that `clientSecurityOf` reads. */
export const isSecurityProperty = (key: string): boolean =>
  /^(config\.providers|security\.|ssl\.|sasl\.|https\.ca\.|enable\.(ssl|sasl)\.)/.test(key)
