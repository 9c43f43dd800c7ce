// Limits: tells a user what is not permitted in a folder, and leads to the folders and objects that the user can reach.
import { useState } from 'preact/hooks'
import { Field, go, href, Notice } from '../../../kit/mod.ts'
import { EntryLink } from '../../parts/name.tsx'
import { can, namedFolders } from './rights.tsx'
import { rightsText as text } from './texts.ts'

function OpenByName({ bucket, prefix }: { bucket: string; prefix: string }) {
  const [name, setName] = useState('')
  function open(event: Event): void {
    event.preventDefault()
    go('buckets', { bucket, [name.endsWith('/') ? 'prefix' : 'key']: prefix + name })
  }
  return (
    <form class="stack tight" onSubmit={open}>
      <Field label={text.objectName} hint={text.objectNameHint}>
        <input required autocapitalize="off" value={name} onInput={(event) => setName(event.currentTarget.value)} />
      </Field>
      <div class="row">
        <button type="submit">{text.open}</button>
      </div>
    </form>
  )
}

export function Limits({ bucket, prefix }: { bucket: string; prefix: string }) {
  const denied = (['list', 'read', 'write', 'delete'] as const).filter((right) => !can(right))
  const below = namedFolders().filter((folder) => folder.startsWith(prefix) && folder !== prefix)
  const isLost = !can('list') && !can('read') && !can('write')
  const folders = isLost && below.length === 0 ? namedFolders() : below
  if (denied.length === 0) return null
  return (
    <>
      <Notice>
        {isLost ? (folders.length > 0 ? text.onlyFolders : text.noAccess) : text.mayNot(denied.map((right) => text.verbs[right]))}
      </Notice>
      {folders.length > 0 && (
        <nav class="row" aria-label={text.yourFolders}>
          <strong>{text.yourFolders}</strong>
          {folders.map((folder) => (
            <EntryLink key={folder} kind="folder" name={folder} to={href('buckets', { bucket, prefix: folder })} />
          ))}
        </nav>
      )}
      {!can('list') && can('read') && <OpenByName bucket={bucket} prefix={prefix} />}
    </>
  )
}
