// The dialog that creates a presigned URL for a download or an upload.
import { useState } from 'preact/hooks'
import { LINK_SECONDS_MAX, type PresignedLink } from '../../../contract/browse.ts'
import {
  CommandLine,
  CopyButton,
  Dialog,
  Equivalent,
  Field,
  formatDate,
  formatDuration,
  Loaded,
  request,
  useFetched,
} from '../../kit/mod.ts'
import { text } from '../texts.ts'
import { aws, type Key, s3Url } from './s3.ts'
import { s3Text } from './texts.ts'

const LIFETIMES = [60, 900, 3600, 14_400, 28_800, 43_200, 86_400, LINK_SECONDS_MAX]

interface Props {
  readonly method: 'GET' | 'PUT'
  /** For PUT, the key is the folder's prefix. */
  readonly target: Key
}

function LinkForm({ method, target }: Props) {
  const [seconds, setSeconds] = useState(3600)
  const [name, setName] = useState('')
  const isUpload = method === 'PUT'
  async function sign(signal: AbortSignal): Promise<PresignedLink | null> {
    if (isUpload && name === '') return null
    return (await request('browse/buckets/link', { ...target, key: target.key + name, method, seconds }, { method: 'POST', signal })).json()
  }
  const link = useFetched(sign, [seconds, name])
  return (
    <>
      {isUpload && <p>{s3Text.uploadLinkHint}</p>}
      {isUpload && (
        <Field label={text.name} hint={s3Text.uploadLinkReplaces}>
          <input autocapitalize="off" value={name} onInput={(event) => setName(event.currentTarget.value)} />
        </Field>
      )}
      <Field label={s3Text.lifetime}>
        <select value={seconds} onChange={(event) => setSeconds(Number(event.currentTarget.value))}>
          {LIFETIMES.map((one) => (
            <option key={one} value={one}>
              {formatDuration(one * 1000)}
            </option>
          ))}
        </select>
      </Field>
      <div class="stack tight browse-link">
        <Loaded from={link}>
          {(made) =>
            made && (
              <>
                <div class="browse-line">
                  <input
                    readOnly
                    class="mono"
                    aria-label={s3Text.link}
                    value={made.url}
                    onFocus={(event) => event.currentTarget.select()}
                  />
                  <CopyButton text={made.url} />
                </div>
                <p class="muted">{s3Text.worksUntil(formatDate(made.expiresMs))}</p>
                {made.url.includes('X-Amz-Security-Token=') && <p class="muted">{s3Text.showsIdentity}</p>}
                {isUpload && <CommandLine program="curl" words={['--globoff', '-T', `./${name}`, made.url]} />}
                {!isUpload && !target.version && <Equivalent to={[aws('s3', 'presign', s3Url(target), '--expires-in', String(seconds))]} />}
              </>
            )
          }
        </Loaded>
      </div>
    </>
  )
}

export function LinkButton(props: Props) {
  const [isOpen, setOpen] = useState(false)
  const label = props.method === 'GET' ? s3Text.share : s3Text.uploadLink
  return (
    <>
      <button type="button" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && (
        <Dialog title={label} onClose={() => setOpen(false)}>
          <LinkForm {...props} />
        </Dialog>
      )}
    </>
  )
}
