'use strict'

const globals = require('@jest/globals')
const { outside } = require('./outside.cjs')

const tests = outside('./jest-tests.js').jestTests(globals, globalThis)

module.exports = { ...tests, expect: globals.expect }
