// Focus recovery: when the focused control is removed or disabled, the nearest enclosing card or view receives the focus.

export function keepFocus(root: HTMLElement): void {
  /** The focused control, followed by its ancestors. */
  let path: HTMLElement[] = []
  root.addEventListener('focusin', (event) => {
    path = event.composedPath().filter((target) => target instanceof HTMLElement)
  })
  new MutationObserver(() => {
    const [control] = path
    if (!control || (control.isConnected && !control.matches(':disabled'))) return
    const heir = path.find((one) => one.isConnected && one.matches('dialog, section, main'))
    path = []
    if (!heir || (document.activeElement !== document.body && document.activeElement !== control)) return
    heir.tabIndex = -1
    heir.focus({ preventScroll: true })
  }).observe(root, { subtree: true, childList: true, attributeFilter: ['disabled'] })
}
