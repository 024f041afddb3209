/** Preloaded with `--import` to apply the mutation named by SIM_BUG as source modules load. */
import { registerHooks } from 'node:module'
import { mutated, packagesUrl } from './mutation.ts'
import { isBugName, mutations } from './mutations.ts'

const name = process.env['SIM_BUG'] ?? ''
if (!isBugName(name)) throw new Error(`SIM_BUG=${name}: there is no such mutation`)
const { edits } = mutations[name]

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context)
    if (!url.startsWith(packagesUrl.href)) return loaded
    const file = url.slice(packagesUrl.href.length)
    const fileEdits = edits.filter(edit => edit.file === file)
    if (fileEdits.length === 0) return loaded
    const { source } = loaded
    const text = typeof source === 'string' ? source : Buffer.from(source as Uint8Array).toString()
    return { ...loaded, source: fileEdits.reduce(mutated, text) }
  },
})
