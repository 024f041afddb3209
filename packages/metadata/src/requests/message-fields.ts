/**
 * A schema language for messages between nodes, modeled on protobuf. Fields are identified by
 * number on the wire, so a number must never be reused. TypeScript infers a message's type from its
 * schema, and `transport/src/rpc/wire.ts` compiles the codec.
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
  /**
   * Protobuf has neither nested nor nullable lists, so these are wrapped in a one-field message.
   */
  | { readonly items: Field }

export interface Fields {
  readonly [name: string]: Field
}

export type MessageOf<F extends Fields> = {
  readonly [K in keyof F]: F[K] extends Field<infer T> | undefined ? T : never
}

/** The schema for a type. A missing property is a compile error. */
export type FieldsOf<T> = { readonly [K in keyof T]-?: Field<T[K]> }

const single = <T>(number: number, type: FieldType): Field<T> => ({ number, type, form: 'single' })
const repeated = <T>(number: number, type: FieldType): Field<readonly T[]> => ({
  number,
  type,
  form: 'list',
})

/**
 * Declares a field that holds a safe integer. Like the builders below, it takes the field number.
 */
export const int = <T extends number>(number: number): Field<T> => single(number, 'int')
export const bool = (number: number): Field<boolean> => single(number, 'bool')
export const text = <T extends string>(number: number): Field<T> => single(number, 'text')
export const bytes = (number: number): Field<Uint8Array> => single(number, 'bytes')
/** An enum of strings, encoded by index. New values must be appended. */
export const enumField = <const W extends string>(number: number, words: readonly W[]): Field<W> =>
  single(number, { words })
export const message = <F extends Fields>(number: number, fields: F): Field<MessageOf<F>> =>
  single(number, { fields })

export const ints = <T extends number>(number: number): Field<readonly T[]> =>
  repeated(number, 'int')
export const texts = <T extends string>(number: number): Field<readonly T[]> =>
  repeated(number, 'text')
export const list = <F extends Fields>(number: number, fields: F): Field<readonly MessageOf<F>[]> =>
  repeated(number, { fields })
/** A list of lists of integers. */
export const intLists = <T extends number>(number: number): Field<readonly (readonly T[])[]> =>
  repeated(number, { items: ints(1) })

export const nullable = <T>(field: Field<T>): Field<T | null> =>
  field.form === 'list'
    ? { number: field.number, type: { items: { ...field, number: 1 } }, form: 'nullable' }
    : { ...field, form: 'nullable' }
