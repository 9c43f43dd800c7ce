// Panel: the details of the selected item. It takes the focus, which scrolls it into view on a phone, and restores the focus on close.
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { Card } from './components.tsx'
import { kitText } from './texts.ts'

export function Panel({ title, onClose, children }: { title: string; onClose(): void; children: ComponentChildren }) {
  const ref = useRef<HTMLDivElement>(null)
  const [opener] = useState(document.activeElement as HTMLElement | null)
  useLayoutEffect(() => ref.current?.querySelector('button')?.focus(), [])
  const close = (): void => {
    onClose()
    opener?.focus()
  }
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the key comes from the controls inside
    <div ref={ref} onKeyDown={({ key }) => key === 'Escape' && close()}>
      <Card
        title={title}
        actions={
          <button type="button" class="quiet small" aria-label={kitText.closeDetails} onClick={close}>
            ×
          </button>
        }
      >
        {children}
      </Card>
    </div>
  )
}
