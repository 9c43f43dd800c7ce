// Scroll: a long list with a single tab stop. The up and down arrow keys move between its rows.
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'

function moveFocus(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
  if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return
  const lines = [...event.currentTarget.querySelectorAll('button')]
  const at = lines.indexOf(event.target as HTMLButtonElement)
  const next = event.key === 'ArrowDown' ? lines[at + 1] : lines[(at < 0 ? lines.length : at) - 1]
  if (next) event.preventDefault()
  next?.focus()
}

/** @param end when this changes, the list scrolls to its end. */
export function Scroll({ end, children }: { end?: unknown; children: ComponentChildren }) {
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    if (end !== undefined) box.current?.scrollTo({ top: box.current.scrollHeight })
  }, [end])
  return (
    // biome-ignore lint/a11y: the keyboard scrolls it, and reaches its buttons through it
    <div ref={box} class="lab-scroll" tabIndex={0} onKeyDown={moveFocus}>
      {children}
    </div>
  )
}
