/**
 * When the focused element is removed, as by a navigation or a dialog whose button is gone, the
 * browser leaves the focus on the body. A keyboard user then loses their place, and a screen reader
 * announces nothing. The focus goes to the heading of the open dialog or of the screen instead.
 */
export function watchFocus(): void {
  let focused: Element | null = null
  // A click on plain text moves the focus to the body deliberately, and without a `focusin`.
  for (const type of ['focusin', 'pointerup'])
    addEventListener(type, () => (focused = document.activeElement))
  new MutationObserver(() => {
    if (focused?.isConnected !== false || document.activeElement !== document.body) return
    const heading =
      document.querySelector<HTMLElement>('dialog[open] h2') ??
      document.querySelector<HTMLElement>('main h1')
    // A screen that is still loading gets its heading in a later mutation.
    if (heading === null) return
    heading.tabIndex = -1
    heading.focus({ preventScroll: true })
  }).observe(document.body, { childList: true, subtree: true })
}
