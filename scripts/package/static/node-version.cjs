'use strict'

/** The oldest supported Node version. Keep it in sync with "engines" in package.json. */
const needed = [22, 15]
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)

exports.isSupported = major > needed[0] || (major === needed[0] && minor >= needed[1])
exports.advice = `trimaran needs Node.js ${needed.join('.')} or newer, and this is ${process.versions.node}. Install it from https://nodejs.org, or with your version manager.`
exports.demand = () => {
  if (exports.isSupported) return
  const error = new Error(exports.advice)
  // The stack would not help the user.
  error.stack = `Error: ${exports.advice}`
  throw error
}
