// SelectionCards: the cards of the selected row of a list. They take the focus, because a long list pushes them off the screen.
import type { ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'

export function SelectionCards({ children }: { children: ComponentChildren }) {
  const ref = useRef<HTMLDivElement>(null)
  useEffect(() => ref.current?.focus(), [])
  return (
    <div ref={ref} class="columns" style={{ outline: 'none' }} tabIndex={-1}>
      {children}
    </div>
  )
}
