'use strict'

const { runInThisContext } = require('node:vm')
const { demand } = require('./node-version.cjs')

// Jest's context has an `Error` of its own, of which the errors of this package would be no instances.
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

/**
 * Node's own `require`, which loads ES modules. Jest runs tests in a context of their own with another one, which does not,
 * and which would load the brokers anew for each test file.
 */
exports.outside = path => {
  demand()
  const { createRequire } = runInThisContext("process.getBuiltinModule('node:module')")
  return createRequire(__filename)(path)
}
