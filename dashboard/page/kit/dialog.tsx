// Dialog: a native modal dialog, which traps the focus and restores it on close. It is open while it is rendered.
import type { ComponentChildren } from 'preact'
import { useId, useLayoutEffect, useRef } from 'preact/hooks'
import { CommandsSwitch } from './commands.tsx'
import { kitText } from './texts.ts'

export function Dialog(props: { title: string; isWide?: boolean; onClose(): void; children: ComponentChildren }) {
  const ref = useRef<HTMLDialogElement>(null)
  const id = useId()
  useLayoutEffect(() => {
    const dialog = ref.current as HTMLDialogElement
    dialog.showModal()
    const first = dialog.querySelector<HTMLElement>('input, select, textarea') ?? dialog.querySelector<HTMLElement>('.dialog-close')
    first?.focus()
    return () => dialog.close()
  }, [])
  return (
    <dialog
      ref={ref}
      class={props.isWide ? 'wide' : ''}
      aria-labelledby={id}
      onClose={(event) => event.currentTarget.isConnected && props.onClose()}
    >
      <div class="card-head">
        <h2 id={id}>{props.title}</h2>
        <CommandsSwitch />
        <button type="button" class="quiet dialog-close" aria-label={kitText.close} onClick={props.onClose}>
          ×
        </button>
      </div>
      <div class="stack">{props.children}</div>
    </dialog>
  )
}
