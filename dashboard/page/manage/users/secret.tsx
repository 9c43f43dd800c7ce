// Secret: a value that can be copied, and is displayed only on request.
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
