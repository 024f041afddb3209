/**
 * The language in which messages between nodes are written down: tables of fields, as in protobuf. A number stands for
 * its field on the wire, so it keeps its meaning for ever, and a new field takes a new number. TypeScript infers the
 * type of a message from its table, and `transport/src/rpc/wire.ts` compiles its codec.
 */
export interface Field<T = unknown> {
  readonly number: number
  readonly type: FieldType
  readonly form: 'single' | 'nullable' | 'list'
  /** This property only carries the type of the value for the compiler. */
  readonly __value?: T
}

export type FieldType =
  | 'int'
  | 'bool'
  | 'text'
  | 'bytes'
  | { readonly words: readonly string[] }
  | { readonly fields: Fields }
  /** Protobuf has neither lists of lists nor absent lists, so a message with this one field stands for such a list. */
  | { readonly items: Field }

export interface Fields {
  readonly [name: string]: Field
}

export type MessageOf<F extends Fields> = {
  readonly [K in keyof F]: F[K] extends Field<infer T> ? T : never
}

/** The table that a type needs. The compiler refuses one that lacks a property. */
export type FieldsOf<T> = { readonly [K in keyof T]-?: Field<T[K]> }

const single = <T>(number: number, type: FieldType): Field<T> => ({ number, type, form: 'single' })
const repeated = <T>(number: number, type: FieldType): Field<readonly T[]> => ({
  number,
  type,
  form: 'list',
})

/** The field holds a safe integer. */
export const int = <T extends number>(number: number): Field<T> => single(number, 'int')
export const bool = (number: number): Field<boolean> => single(number, 'bool')
export const text = <T extends string>(number: number): Field<T> => single(number, 'text')
export const bytes = (number: number): Field<Uint8Array> => single(number, 'bytes')
/** One word of a closed set. The order stands for the words on the wire, so a new word goes to the end. */
export const word = <const W extends string>(number: number, words: readonly W[]): Field<W> =>
  single(number, { words })
export const message = <F extends Fields>(number: number, fields: F): Field<MessageOf<F>> =>
  single(number, { fields })

export const ints = <T extends number>(number: number): Field<readonly T[]> =>
  repeated(number, 'int')
export const texts = <T extends string>(number: number): Field<readonly T[]> =>
  repeated(number, 'text')
export const list = <F extends Fields>(number: number, fields: F): Field<readonly MessageOf<F>[]> =>
  repeated(number, { fields })
export const intLists = <T extends number>(number: number): Field<readonly (readonly T[])[]> =>
  repeated(number, { items: ints(1) })

export const nullable = <T>(field: Field<T>): Field<T | null> =>
  field.form === 'list'
    ? { number: field.number, type: { items: { ...field, number: 1 } }, form: 'nullable' }
    : { ...field, form: 'nullable' }
