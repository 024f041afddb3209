import type { PreviewResponse } from '@trimaran/console/route'
import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import {
  type ActionPath,
  type ResponseOf,
  asApiError,
  type InputOf,
  preview,
  type PreviewOf,
  runAction,
} from '../api.ts'
import { withPeriod } from '../format.ts'
import { loginNotice } from '../session.ts'
import { Command, Field } from './controls.tsx'
import { Notice } from './state.tsx'
import { classes, asUserText, UserText } from './text.tsx'
import { toast } from './toasts.tsx'

interface DialogProps {
  readonly title: string
  readonly onClose: () => void
  /** The CSS class. `large` is 900 px wide. */
  readonly class?: string | undefined
  readonly hidesTitle?: boolean
  readonly children: ComponentChildren
}

/** A modal dialog that is open while it is mounted: `{isOpen && <Dialog … />}`. */
export function Dialog({
  title,
  onClose,
  children,
  hidesTitle,
  class: className,
}: DialogProps): VNode {
  const id = useId()
  const element = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => {
    const dialog = element.current
    dialog?.showModal()
    // Closing returns the focus to the button that opened the dialog.
    return () => dialog?.close()
  }, [])
  return (
    <dialog
      ref={element}
      class={className}
      aria-labelledby={id}
      onClose={({ currentTarget }) => currentTarget.isConnected && onClose()}
    >
      <div class={hidesTitle ? 'unseen' : 'head'}>
        <h2 id={id}>{asUserText(title)}</h2>
      </div>
      {children}
    </dialog>
  )
}

const debounceMs = 200

interface PreviewState<P extends ActionPath> {
  /** Identifies the input that this preview belongs to. */
  readonly key?: string
  /** The number of reloads before it was requested. */
  readonly reloadCount?: number
  readonly result?: PreviewOf<P>
  readonly error?: string
}

function usePreview<P extends ActionPath>(action: P, input: InputOf<P> | null) {
  const key = JSON.stringify([action, input])
  const [previewState, setPreviewState] = useState<PreviewState<P>>({})
  const [reloadCount, setReloadCount] = useState(0)
  useEffect(() => {
    if (input === null) return undefined
    const abort = new AbortController()
    const requestPreview = (): void =>
      void preview(action, input, abort.signal).then(
        result => abort.signal.aborted || setPreviewState({ key, reloadCount, result }),
        (error: unknown) =>
          abort.signal.aborted ||
          setPreviewState({ key, reloadCount, error: asApiError(error).message }),
      )
    const timer = setTimeout(requestPreview, previewState.key === undefined ? 0 : debounceMs)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [key, reloadCount])
  return {
    ...(input === null ? ({} as PreviewState<P>) : previewState),
    isCurrent: previewState.key === key && previewState.reloadCount === reloadCount,
    reload: () => setReloadCount(count => count + 1),
  }
}

const PreviewText = ({
  result,
  isOutdated,
  children,
}: {
  readonly result: PreviewResponse
  /** True while the preview of the current input is loading. */
  readonly isOutdated: boolean
  readonly children: ComponentChildren
}): VNode => (
  <div class="preview stack" aria-live="polite" aria-busy={isOutdated}>
    {result.sentences.map(sentence => (
      <p>{asUserText(sentence)}</p>
    ))}
    {children}
    {result.warnings?.map(warning => (
      <Notice tone="warn">{warning}</Notice>
    ))}
    {result.refusal !== null && <Notice tone="bad">{result.refusal}</Notice>}
    <small>Equivalent command</small>
    <Command>{result.command}</Command>
  </div>
)

interface ActionDialogProps<P extends ActionPath> {
  readonly title: string
  readonly action: P
  /**
   * The current form values; null while the form is incomplete. Each change requests a new preview.
   */
  readonly input: InputOf<P> | null
  /** The label of the submit button, such as `Create topic`. */
  readonly submitLabel: string
  /** The label of the button that dismisses the dialog. The default is `Cancel`. */
  readonly closeLabel?: string
  /** Renders the action-specific part of the preview. */
  readonly details?: (preview: PreviewOf<P>) => ComponentChildren
  readonly onDone?: (outcome: ResponseOf<P>) => void
  readonly onClose: () => void
  readonly isLarge?: boolean
  /** The form's `Field`s. */
  readonly children?: ComponentChildren
}

/** The browser (0) or a proxy got no response, although the request may have arrived. */
const unansweredStatuses = new Set([0, 502, 504])

/** Holds the preview, and runs the action only as the user has seen and confirmed it. */
function useAction<P extends ActionPath>(props: ActionDialogProps<P>) {
  const { action, input } = props
  const previewState = usePreview(action, input)
  const result: PreviewResponse | undefined = previewState.result
  const [typed, setTyped] = useState('')
  const [isRunning, setRunning] = useState(false)
  const [failure, setFailure] = useState<{ key: string | undefined; sentence: string }>()
  const isOpen = useRef(true)
  useLayoutEffect(() => () => void (isOpen.current = false), [])
  const canSubmit =
    previewState.isCurrent &&
    result?.refusal === null &&
    (result.confirm ?? typed) === typed &&
    !isRunning
  const submit = async (): Promise<void> => {
    if (!canSubmit || input === null) return
    setRunning(true)
    try {
      const outcome = await runAction(action, input, result)
      toast((outcome as { readonly sentence: string }).sentence)
      props.onDone?.(outcome)
      if (isOpen.current) props.onClose()
    } catch (thrown) {
      const { message, status } = asApiError(thrown)
      // The login form is about to replace this dialog, so it has to show the outcome.
      if (status === 401)
        loginNotice.value = 'Your session has ended, so your change was not applied.'
      const sentence = unansweredStatuses.has(status)
        ? `${withPeriod(message)} The change may have been applied.`
        : message
      if (!isOpen.current) return toast(`"${props.title}" failed. ${sentence}`, 'bad')
      setFailure({ key: previewState.key, sentence })
      setRunning(false)
      // The failure may mean that the state has changed, and a new preview needs new consent.
      setTyped('')
      previewState.reload()
    }
  }
  const failureText = failure?.key === previewState.key ? failure?.sentence : undefined
  return { previewState, result, typed, setTyped, isRunning, canSubmit, submit, failureText }
}

interface NoticeState {
  readonly result?: { readonly warnings?: readonly string[] } | null | undefined
  readonly typed: string
  readonly isRunning: boolean
  readonly failureText: string | undefined
}

/** Scrolls the body of a dialog to its warnings, or to its failure. */
function useNoticesInView({ result, typed, isRunning, failureText }: NoticeState) {
  const body = useRef<HTMLDivElement>(null)
  // A failure follows the preview, which can be taller than the window and is then reloaded.
  useEffect(() => {
    const notice = body.current?.lastElementChild
    if (failureText === undefined || !(notice instanceof HTMLElement)) return
    notice.scrollIntoView({ block: 'nearest' })
    // The submit button lost the focus when it was disabled.
    if (!document.activeElement?.matches('body, :disabled')) return
    notice.tabIndex = -1
    notice.focus({ preventScroll: true })
  }, [failureText, isRunning, result])
  // The confirmation field is always in view, so the user may not have scrolled to the warnings.
  const showWarnings = (): void =>
    body.current?.querySelector('.preview .notice')?.scrollIntoView({ block: 'start' })
  // The typed name stays when the input changes, although the new preview may have other warnings.
  useEffect(() => {
    if (typed !== '' && failureText === undefined) showWarnings()
  }, [JSON.stringify(result?.warnings)])
  return { body, showWarnings }
}

/**
 * The dialog for every action that changes the cluster. Submit is enabled only while the preview
 * matches the current input.
 */
export function ActionDialog<P extends ActionPath>(props: ActionDialogProps<P>): VNode {
  const { onClose } = props
  const state = useAction(props)
  const { previewState, result, typed, setTyped, isRunning, canSubmit, submit, failureText } = state
  const name = result?.confirm
  const errors = [...new Set([failureText ?? [], previewState.error ?? []].flat())]
  const { body, showWarnings } = useNoticesInView(state)
  return (
    <Dialog title={props.title} class={classes(props.isLarge && 'large')} onClose={onClose}>
      <form
        // Names are case-sensitive, so a phone must not capitalize them.
        autocapitalize="off"
        onSubmit={event => {
          event.preventDefault()
          void submit()
        }}
      >
        <div ref={body} class="body stack">
          {props.children}
          {result && (
            <PreviewText result={result} isOutdated={!previewState.isCurrent}>
              {previewState.result && props.details?.(previewState.result)}
            </PreviewText>
          )}
          {/* Without a quorum, a preview can take as long as the cluster's timeout. */}
          {props.input !== null && !result && !previewState.isCurrent && (
            <small role="status">Waiting for the preview…</small>
          )}
          {errors.map(error => (
            <Notice tone="bad">{error}</Notice>
          ))}
        </div>
        <div class="foot row">
          {name !== undefined && result?.refusal === null && (
            <Confirmation name={name} typed={typed} onType={setTyped} onFocus={showWarnings} />
          )}
          {previewState.error !== undefined && (
            <button type="button" onClick={previewState.reload}>
              Retry preview
            </button>
          )}
          <button type="button" onClick={onClose}>
            {isRunning ? 'Close' : (props.closeLabel ?? 'Cancel')}
          </button>
          <button
            class={classes('main', name !== undefined && 'bad')}
            disabled={!canSubmit}
            // The second half of a double click must not accept the preview that follows a failure.
            onClick={event =>
              event.detail > 1 && failureText !== undefined && event.preventDefault()
            }
          >
            {isRunning ? 'Working…' : props.submitLabel}
          </button>
        </div>
      </form>
    </Dialog>
  )
}

const Confirmation = (props: {
  readonly name: string
  readonly typed: string
  readonly onType: (text: string) => void
  readonly onFocus: () => void
}): VNode => (
  <Field
    label="Type the name to confirm"
    hint={
      <code>
        <UserText>{props.name}</UserText>
      </code>
    }
  >
    <input
      autocomplete="off"
      spellcheck={false}
      value={props.typed}
      onFocus={props.onFocus}
      onInput={event => props.onType(event.currentTarget.value)}
    />
  </Field>
)

interface DialogButtonProps {
  readonly label: string
  /** The CSS classes: `main`, `small`, `bad`, or several. */
  readonly class?: string
  /**
   * The reason why the user cannot perform the action. If set, a click shows it instead of the
   * dialog.
   */
  readonly disabledReason?: string | null | undefined
  readonly children: (close: () => void) => ComponentChildren
}

/** A button and the dialog that it opens. */
export function DialogButton({
  label,
  disabledReason,
  children,
  class: className,
}: DialogButtonProps): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button
        type="button"
        class={className}
        aria-disabled={disabledReason ? true : undefined}
        title={disabledReason ?? undefined}
        onClick={() => (disabledReason ? toast(disabledReason, 'warn') : setOpen(true))}
      >
        {asUserText(label)}
      </button>
      {isOpen && children(() => setOpen(false))}
    </>
  )
}
