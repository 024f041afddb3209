import { expect, test } from 'vitest'
import { restrictInternalClasses } from '../package/internal-classes.ts'

test('internal classes publish only their released members', () => {
  const text = `
    export declare class Broker extends Base implements Publisher {
      #private;
      constructor(options: Options);
      /** −1 until the broker has registered. */
      get epoch(): number;
      /** Added later. */
      drain(): void;
    }
    declare class Drainer { epoch: number; }
    export declare class ClusterError { code: string; }`
  expect(restrictInternalClasses(text, new Set(['Broker.epoch']))).toBe(`
    export declare class Broker extends Base {
      #private;
      /** −1 until the broker has registered. @deprecated Internal. */
      get epoch(): number;
    }
    declare class Drainer { }
    export declare class ClusterError { code: string; }`)
})

test.each([
  ['Broker', 'stop(): void', '/** @deprecated Internal. */\nstop(): void'],
  [
    'Broker',
    '/**\n * Stops.\n */ stop(): void',
    '/**\n * Stops.\n @deprecated Internal. */ stop(): void',
  ],
  [
    'Broker',
    '/** @deprecated Use `halt`. */ stop(): void',
    '/** @deprecated Use `halt`. */ stop(): void',
  ],
  ['Broker', 'status(): Status', 'status(): Status'],
  ['ClusterNode', 'status(): Status', 'status(): Status'],
])('%s publishes %j as %j', (name, member, published) => {
  const released = new Set([`${name}.stop`, `${name}.status`])
  expect(restrictInternalClasses(`declare class ${name} { ${member} }`, released)).toBe(
    `declare class ${name} { ${published} }`,
  )
})
