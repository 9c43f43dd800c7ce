// A secret: it can be copied, and is on the screen only when asked for.
import { useState } from 'preact/hooks'
import { CopyButton } from '../../kit/mod.ts'
import { text } from '../texts.ts'

export function Secret({ value }: { value: string }) {
  const [isShown, setShown] = useState(false)
  return (
    <span>
      {isShown && <code>{value} </code>}
      <button type="button" class="small" onClick={() => setShown(!isShown)}>
        {isShown ? text.hide : text.show}
      </button>
      <CopyButton text={value} />
    </span>
  )
}
