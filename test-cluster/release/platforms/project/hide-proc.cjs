// Hides /proc from Node.js, as on macOS. Unmounting it would also break `ps`, which works there.
const fs = require('node:fs')

const calls = /^(access|exists|lstat|open|opendir|readFile|readdir|readlink|stat)(Sync)?$/
for (const api of [fs, fs.promises]) {
  for (const name of Object.keys(api).filter(key => calls.test(key))) {
    api[name] = new Proxy(api[name], {
      apply: (call, _, [path, ...args]) =>
        call(String(path).startsWith('/proc/') ? '/nonexistent/proc' : path, ...args),
    })
  }
}
require('node:module').syncBuiltinESMExports()
