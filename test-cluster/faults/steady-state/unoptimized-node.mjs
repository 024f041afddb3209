/**
 * A probed node without V8's optimizing compilers. Their metadata is on the heap, and during a
 * short run it grows as much as the leaks that the test must detect.
 */
import { setFlagsFromString } from 'node:v8'

setFlagsFromString('--no-turbofan --no-maglev --no-lazy-feedback-allocation')
await import('./probed-node.mjs')
