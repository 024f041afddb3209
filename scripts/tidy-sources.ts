/** Rejects build output, vendored libraries and binaries. */
import type { TidyFile } from './tidy-prose.ts'

const builtFolder = /^generated\/|(^|\/)(dist|\.types|node_modules|vendor|prebuilds)\//
const builtName = /\.(node|wasm|so|dylib|dll|exe|jar|class|pyc|tgz|gz|zip|map|tsbuildinfo|min\.js)$/
/** Source map comments indicate a bundler, and very long lines a minifier. */
const bundled = /^\/\/(# sourceMappingURL=|#region )|^.{1000}/m
/** Tests read these samples of the formats on disk. */
const logSample =
  /\/testdata\/.*\/\d{20}(-\d+)?\.(log|index|timeindex|txnindex|snapshot|checkpoint)$/

export function checkIsSource({ path, text }: TidyFile): string[] {
  const isBuilt =
    builtFolder.test(path) ||
    builtName.test(path) ||
    (/\.[cm]?js$/.test(path) && bundled.test(text))
  const isBinary = text.includes('\0') && !logSample.test(path)
  if (!isBuilt && !isBinary) return []
  const what = isBuilt ? 'a built file or a library' : 'a binary file'
  return [`${path}: ${what}; git holds only sources, so remove it with git rm --cached`]
}
