import { expect, test } from 'vitest'
import { hideUnreleasedMembers } from '../package/internal-classes.ts'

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
  expect(hideUnreleasedMembers(text, new Set(['Broker.epoch']))).toBe(`
    export declare class Broker extends Base {
      #private;
      /** −1 until the broker has registered. */
      get epoch(): number;
    }
    declare class Drainer { }
    export declare class ClusterError { code: string; }`)
})
