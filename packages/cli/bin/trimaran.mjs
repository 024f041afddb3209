#!/usr/bin/env node
// This file must be plain JavaScript so that old versions of Node, which cannot run TypeScript, can
// print the version error.
import module from 'node:module'

const neededMajor = 26

if (Number.parseInt(process.versions.node, 10) < neededMajor) {
  process.stderr.write(
    `error: trimaran needs Node.js ${neededMajor} or newer, and this is ${process.versions.node}. Install it from https://nodejs.org, or with your version manager.\n`,
  )
  process.exitCode = 1
} else {
  // Enable the compile cache before loading any TypeScript: with a warm cache, Node skips loading
  // the compiler.
  module.enableCompileCache()
  await import('../src/main.ts')
}
