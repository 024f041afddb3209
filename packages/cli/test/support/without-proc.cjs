// Preload that hides /proc from Node, as on macOS. `ps` still works.
const fs = require('node:fs')

const hide = path => (/^\/proc(\/|$)/.test(String(path)) ? `/missing${path}` : path)
for (const name of ['existsSync', 'readFileSync', 'readlinkSync', 'statSync']) {
  const original = fs[name]
  fs[name] = (path, ...rest) => original(hide(path), ...rest)
}
require('node:module').syncBuiltinESMExports()
