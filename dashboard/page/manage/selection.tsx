// Chosen: the cards of the row that has been chosen in a list. They take the focus, for a long list has them out of sight.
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
