import { parseQuantity, type Quantity } from '@trimaran/common/quantity'
import type { ComponentChildren, VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Checkbox, Field, StatusLabel, escapeInvisible } from './kit/index.ts'

interface TextProps {
  readonly label: string
  readonly value: string
  readonly onChange: (value: string) => void
  readonly hint?: ComponentChildren
  readonly placeholder?: string
  readonly type?: 'text' | 'password' | 'datetime-local'
}

export const TextField = ({
  label,
  value,
  onChange,
  hint,
  placeholder,
  type = 'text',
}: TextProps): VNode => (
  <Field label={label} hint={hint}>
    <input
      // Preact's types have a variant for each type of input, and accept no union.
      type={type as 'text'}
      value={value}
      placeholder={placeholder}
      spellcheck={false}
      autocomplete={type === 'password' ? 'new-password' : 'off'}
      onInput={event => onChange(event.currentTarget.value)}
    />
  </Field>
)

interface ListProps<T> {
  readonly label: string
  readonly value: T
  readonly options: readonly (readonly [value: T, label: string])[]
  readonly onChange: (value: T) => void
}

export function SelectField<T>({ label, value, options, onChange }: ListProps<T>): VNode {
  const choose = (index: number): void => {
    const option = options[index]
    if (option !== undefined) onChange(option[0])
  }
  return (
    <Field label={label}>
      <select onChange={event => choose(event.currentTarget.selectedIndex)}>
        {options.map(([each, text]) => (
          <option selected={each === value}>{escapeInvisible(text)}</option>
        ))}
      </select>
    </Field>
  )
}

interface NumberFieldOptions extends Quantity {
  readonly initial?: string
  readonly placeholder?: string
}

interface NumberField {
  /** Undefined if the field is empty or invalid. */
  readonly value: number | undefined
  /** A form must not be submitted while this is false, or an invalid value would count as none. */
  readonly isValid: boolean
  readonly field: VNode
}

/** The hint of a field whose text cannot be read. */
export const problemHint = (problem: string | undefined): ComponentChildren =>
  problem !== undefined && (
    <span role="alert">
      <StatusLabel tone="bad">{problem}</StatusLabel>
    </span>
  )

/** A field for text such as `1,000` or `10 MB/s`, which shows why it cannot read a value. */
export function useNumberField(options: NumberFieldOptions): NumberField {
  const { initial = '', placeholder = '', ...quantity } = options
  const [text, onChange] = useState(initial)
  const { value, problem } = text.trim() === '' ? {} : parseQuantity(text, quantity)
  const hint = problemHint(problem)
  const props = { label: quantity.label, value: text, onChange, placeholder, hint }
  return { value, isValid: problem === undefined, field: <TextField {...props} /> }
}

/** The options of a field that is typed in MB/s, and whose value is in bytes per second. */
export const byteRateOptions = (label: string, current?: number): NumberFieldOptions => ({
  label,
  unit: 'bytes/s',
  typedUnit: 'MB/s',
  min: 1,
  initial: current === undefined ? '' : String(current / 1_000_000),
})

interface CheckboxGroupProps<T> {
  readonly label: string
  readonly available: readonly T[]
  readonly selected: readonly T[]
  readonly onChange: (selected: T[]) => void
  /** Controls shown above the checkboxes. */
  readonly children?: ComponentChildren
}

export function CheckboxGroup<T extends string | number>(props: CheckboxGroupProps<T>): VNode {
  const { selected, onChange } = props
  return (
    <fieldset class="field">
      <legend>{props.label}</legend>
      {props.children}
      <div class="ticks">
        {props.available.map(item => (
          <Checkbox
            key={item}
            checked={selected.includes(item)}
            onChange={isOn =>
              onChange(isOn ? [...selected, item] : selected.filter(each => each !== item))
            }
          >
            {String(item)}
          </Checkbox>
        ))}
      </div>
    </fieldset>
  )
}
