'use strict'

const { runInThisContext } = require('node:vm')
const { demand } = require('./node-version.cjs')

// Jest's sandbox has its own `Error`, so this package's errors would fail `instanceof Error`.
const OuterError = runInThisContext('Error')
if (OuterError !== Error && !Object.hasOwn(Error, Symbol.hasInstance)) {
  const isInstance = Function.prototype[Symbol.hasInstance]
  Object.defineProperty(Error, Symbol.hasInstance, {
    configurable: true,
    value(value) {
      return isInstance.call(this, value) || (this === Error && value instanceof OuterError)
    },
  })
}

// The test kit patches kafkajs, which Jest does not load into Node's own module cache.
if (OuterError !== Error)
  runInThisContext('globalThis')[Symbol.for('trimaran.sandboxModules')] = require.cache

/**
 * Loads a module with Node's native `require`. The one in Jest's sandbox cannot load ES modules,
 * and would reload the broker for every test file.
 */
exports.outside = path => {
  demand()
  const { createRequire } = runInThisContext("process.getBuiltinModule('node:module')")
  return createRequire(__filename)(path)
}
