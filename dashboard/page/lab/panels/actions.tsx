// Actions: the form for client reads and writes, and the buttons for cluster-wide changes.
import { useEffect, useRef, useState } from 'preact/hooks'
import { labClients, labLimits } from '../../../../src/lab-contract/types.ts'
import { Card, Field, Segmented } from '../../kit/mod.ts'
import { shortName } from '../appearance.ts'
import type { RunProps } from '../player.ts'
import { text } from '../texts.ts'
import { OperationLine } from './history.tsx'

export function Actions({ player, frame, takesFocus }: RunProps & { takesFocus: boolean }) {
  const [client, setClient] = useState<string>(labClients[0])
  const [object, setObject] = useState('greeting')
  const [value, setValue] = useState('hello')
  const form = useRef<HTMLFormElement>(null)
  useEffect(() => {
    if (takesFocus) form.current?.querySelector('button')?.focus()
  }, [takesFocus])
  function submit(event: SubmitEvent): void {
    event.preventDefault()
    const isRead = event.submitter?.getAttribute('name') === 'read'
    void player.act(isRead ? { kind: 'read', client, object } : { kind: 'write', client, object, value })
  }
  const last = frame.operations.at(-1)
  return (
    <Card title={text.yourTurn}>
      <form ref={form} onSubmit={submit}>
        <fieldset class="stack tight" disabled={!frame.mayAct}>
          <Segmented<string>
            label={text.client}
            value={client}
            choices={labClients.map((name) => [name, shortName(name)])}
            onChange={setClient}
          />
          <div class="lab-pair">
            <Field label={text.object}>
              <input required maxLength={labLimits.text} value={object} onInput={(event) => setObject(event.currentTarget.value)} />
            </Field>
            <Field label={text.value}>
              <input maxLength={labLimits.text} value={value} onInput={(event) => setValue(event.currentTarget.value)} />
            </Field>
            <button type="submit" class="primary">
              {text.operationKinds.write}
            </button>
            <button type="submit" name="read">
              {text.operationKinds.read}
            </button>
            <button type="button" onClick={() => player.act({ kind: 'add-osd' })}>
              {text.addOsd}
            </button>
            <button type="button" onClick={() => player.act({ kind: 'split' })}>
              {text.split}
            </button>
          </div>
        </fieldset>
      </form>
      <div role="status">{last && <OperationLine operation={last} />}</div>
      {frame.step < frame.lastStep && <small>{frame.step < frame.readyStep ? text.stillBooting : text.dropsFuture}</small>}
    </Card>
  )
}
