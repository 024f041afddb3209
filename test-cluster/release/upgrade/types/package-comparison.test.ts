/** Shows that the comparison finds each kind of break, and accepts compatible changes. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { describeBreak, PackageComparison } from './package-comparison.ts'

/** In a fixture, `«a→b»` stands for `a` in the release and for `b` today. */
const breaking = [
  ['export const «a→b»: 1', 'removed: a (export of .)'],
  ['export «class→interface» A {}', 'removed: A (export of .)'],
  ['declare class A { #private; «x→y»(): void } export function f(): Promise<A[]>', 'removed: A.x'],
  ['interface A { «x→y»?: 1 } export function f(a: A): void', 'removed: A.x'],
  ['export class A { «→private» x(): void }', 'removed: A.x'],
  ['export class A { «→private» constructor() }', 'removed: A()'],
  ['export function f(«a?: 1→»): void', 'removed: f(a)'],
  ['export const a: "x" | "y" «| "z"→»', 'removed: a ("z")'],
  ['export const a: { kind: "x"; «n: 1→» } | { kind: "y" }', 'removed: a<x>.n'],
  ['export const a: Record<string, { «x→y»: 1 }>', 'removed: a[string].x'],
  ['export function f(a: { x: 1; «→y: 1» }): void', 'newly required: f(a).y'],
  ['export function f(a: { x«?→»: 1 }): void', 'newly required: f(a).x'],
  ['export class A { constructor(«→a: 1») }', 'newly required: A(a)'],
  ['export function f(g: () => { x: 1; «→y: 1» }): void', 'newly required: f(g)().y'],
  ['export interface A { x: 1; «→y: 1» }', 'newly required: A.y'],
  ['export class A { f(a: string «| 1→»): void }', 'narrowed input: A.f(a) (rejects 1)'],
  ['export function f(a: «readonly→» 1[]): void', 'narrowed input: f(a) (rejects readonly 1[])'],
  ['export function f<T extends 1 «| 2→»>(a: T): void', 'narrowed input: f(a) (rejects 2)'],
  ['export const f: { (a: 1): void; «(a: 2): void→» }', 'narrowed input: f(a) (rejects 2)'],
  ['export function f(...a: «number→1»[]): void', 'narrowed input: f(a) (rejects number)'],
  ['export function f(): string «→| null»', 'incompatible output: f() (can be null)'],
  ['export function f(): «1→Promise<1>»', 'incompatible output: f() (can be Promise<1>)'],
  ['export const a: { x«→?»: 1 }', 'incompatible output: a.x (can be undefined)'],
  ['export const a: «1[]→any»', 'incompatible output: a (can be any)'],
  ['export const a: Map<1, «number→string»>', 'incompatible output: a (can be string)'],
  ['export function f(g: (a: «1→2») => void): void', 'incompatible output: f(g)(a) (can be 2)'],
  [
    'export interface A { x«→?»: 1 } export function f(a: A): void',
    'incompatible output: A.x (can be undefined)',
  ],
  [
    'export interface A { x: «1[]→any» } export function f(a: A): void',
    'incompatible output: A.x (can be any)',
  ],
  [
    'export interface A { x: 1; «→y: 1» } export const a: A; export type B = «A→{ x: 1 }»; export const b: B',
    'incompatible output: B (not assignable to A)',
  ],
]
const compatible = [
  'export const a: { x: 1; «→y: 1» }',
  'export const a: "x" | "y" «→| "z"»',
  'export const a: { kind: "x" } | { kind: "y" } «→| { kind: "z" }»',
  'export function f(a: { x: 1 «→| 2; y?: 1» } «→, b?: 1»): string «| null→»',
  'export const f: { «→(a: 2): void;» (a: 1): void }',
  'declare class «A→B» { #private; x: 1; «→y: 1» } export function f(a: «A→B»): «A→B»',
  'export class A<T> { value: T; map<U>(f: (value: T) => U): A<U[]> }',
]
const withExceptions = `
  interface Hidden { «x→y»: 1 }
  interface Shared { «x→y»: 1 }
  export const a: { internal: [Hidden, Shared]; intact: { x: 1 }; other: { shared: Shared } }`

const directory = mkdtempSync(join(tmpdir(), 'trimaran-types-'))
const packages = new Map()
let comparison
beforeAll(() => {
  for (const fixture of [...breaking.map(([text]) => text), ...compatible, withExceptions]) {
    const versions = [1, 2].map(version => {
      const file = join(directory, `${packages.size}-${version}.d.ts`)
      writeFileSync(file, `${fixture.replaceAll(/«(.*?)→(.*?)»/g, `$${version}`)}\nexport {}`)
      return new Map([['.', file]])
    })
    packages.set(fixture, versions)
  }
  comparison = new PackageComparison([...packages.values()].flat())
}, 60_000)
afterAll(() => rmSync(directory, { recursive: true }))

const breaksOf = (...args) => comparison.compare(...args).breaks.map(describeBreak)

test.for(breaking)('%s is a break', ([fixture, expected]) => {
  expect(breaksOf(...packages.get(fixture))).toEqual([expected])
})

test.for(compatible)('%s is compatible', fixture => {
  expect(breaksOf(...packages.get(fixture))).toEqual([])
})

test('a removed entry point is a break', () => {
  expect(breaksOf(packages.get(compatible[0])[0], new Map())).toEqual(['removed: .'])
})

test('an exception covers only what has no other path, and a stale one covers nothing', () => {
  const names = ['a.internal', 'a.intact', 'a.unknown']
  const { breaks, excepted } = comparison.compare(...packages.get(withExceptions), names)
  expect(breaks.map(describeBreak)).toEqual(['removed: Shared.x'])
  expect([...excepted.keys()]).toEqual(['a.internal'])
  expect(excepted.get('a.internal').map(describeBreak)).toEqual(['removed: Hidden.x'])
})
