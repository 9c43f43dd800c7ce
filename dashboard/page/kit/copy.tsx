// CopyButton: copies a text to the clipboard.
import { kitText } from './texts.ts'
import { notify } from './toasts.tsx'

/** A fallback for plain HTTP on non-loopback addresses, where `navigator.clipboard` is unavailable. */
function copyBySelection(text: string, button: HTMLElement): void {
  const area = Object.assign(document.createElement('textarea'), { value: text, className: 'unseen' })
  button.after(area)
  area.select()
  document.execCommand('copy')
  area.remove()
  button.focus()
}

export function CopyButton({ text }: { text: string }) {
  const copy = async (button: HTMLElement): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text)
    } catch (error) {
      console.debug('cannot use the clipboard API', error)
      copyBySelection(text, button)
    }
    notify(kitText.copied)
  }
  return (
    <button type="button" class="quiet copy" title={kitText.copy} aria-label={kitText.copy} onClick={(event) => copy(event.currentTarget)}>
      <svg viewBox="0 0 24 24" class="icon" aria-hidden="true">
        <path d="M9 9h11v11H9zM5 15H4V4h11v1" />
      </svg>
    </button>
  )
}

export const Copyable = ({ value }: { value: string }) => (
  <>
    <code>{value}</code>
    <CopyButton text={value} />
  </>
)
