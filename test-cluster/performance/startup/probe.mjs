/** Preloaded into the process under test, where it handles commands on the IPC channel. */
import { Session } from 'node:inspector'

// An import would load the file streams, which the test looks for.
const { openSync } = process.getBuiltinModule('node:fs')

const commands = {
  /** Enabling the debugger reports every script that V8 has compiled. */
  scripts() {
    const session = new Session()
    const urls = []
    session.connect()
    session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url))
    session.post('Debugger.enable')
    session.disconnect()
    return urls.filter(url => url !== import.meta.url)
  },
  exhaustDescriptors() {
    try {
      for (;;) openSync('/dev/null', 'r')
    } catch (error) {
      return error.code
    }
  },
}

process.on('message', name => process.send(commands[name]()))
