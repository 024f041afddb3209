'use strict'

/** The oldest supported Node version. Keep it in sync with "engines" in package.json. */
const neededMajor = 26
const { node, bun, deno } = process.versions

// Bun and Deno report whichever Node version they imitate, and the tested ones may report 24.
const isOtherRuntime = bun !== undefined || deno !== undefined
exports.isSupported = Number.parseInt(node, 10) >= (isOtherRuntime ? 24 : neededMajor)
exports.advice = `trimaran needs Node.js ${neededMajor} or newer, and this is ${node}. Install it from https://nodejs.org, or with your version manager.`
exports.demand = () => {
  if (exports.isSupported) return
  const error = new Error(exports.advice)
  // The stack would not help the user.
  error.stack = `Error: ${exports.advice}`
  throw error
}
