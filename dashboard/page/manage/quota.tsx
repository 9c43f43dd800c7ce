// Quota: the usage and the limits of a bucket or an S3 user, and the form that changes the limits.
import { useState } from 'preact/hooks'
import { ask, formatBytes, formatNumber, Loaded, Meter, useFetched } from '../kit/mod.ts'
import { FormButton } from './form.tsx'
import { text } from './texts.ts'

/** A quota as `radosgw-admin` prints it. A negative limit means none. */
interface Limits {
  readonly enabled: boolean
  readonly max_size: number
  readonly max_objects: number
}
interface Usage {
  readonly size: number
  readonly num_objects: number
}
type Subject = { readonly bucket: string } | { readonly uid: string }

const optionOf = (of: Subject): string => ('bucket' in of ? `--bucket=${of.bucket}` : `--uid=${of.uid}`)

async function load(of: Subject, signal: AbortSignal): Promise<{ limits: Limits; usage: Usage | undefined }> {
  const query = <T,>(...words: string[]) => ask<T>([...words, optionOf(of)], signal)
  if ('bucket' in of) {
    const stats = await query<{ bucket_quota: Limits; usage: { 'rgw.main'?: Usage } }>('bucket', 'stats')
    return { limits: stats.bucket_quota, usage: stats.usage['rgw.main'] }
  }
  const [info, { stats }] = await Promise.all([query<{ user_quota: Limits }>('user', 'info'), query<{ stats: Usage }>('user', 'stats')])
  return { limits: info.user_quota, usage: stats }
}

/** Writes a size exactly, with the largest unit that divides it. */
function sizeText(bytes: number): string {
  const power = [4, 3, 2, 1].find((one) => bytes > 0 && bytes % 1024 ** one === 0) ?? 0
  return `${bytes / 1024 ** power}${['', 'K', 'M', 'G', 'T'][power]}`
}

function Line({ label, used, max, format }: { label: string; used: number; max: number; format(value: number): string }) {
  return (
    <div class="stack tight">
      <span>
        <span class="muted">{label}</span> {max < 0 ? text.quotas.unlimited(format(used)) : `${format(used)} / ${format(max)}`}
      </span>
      {max >= 0 && <Meter label={label} value={max > 0 ? used / max : 1} tone={used >= max ? 'error' : 'accent'} />}
    </div>
  )
}

/** Returns the commands that set the limits. An empty text means no limit. */
export function quotaCommands(of: Subject, size: string, objects: string): string[][] {
  const subject = [`--quota-scope=${'bucket' in of ? 'bucket' : 'user'}`, optionOf(of)]
  return [
    ['quota', 'set', ...subject, `--max-size=${size || -1}`, `--max-objects=${objects || -1}`],
    ['quota', size || objects ? 'enable' : 'disable', ...subject],
  ]
}

function Figures({ of }: { of: Subject }) {
  const fetched = useFetched((signal) => load(of, signal), [optionOf(of)])
  return (
    <Loaded from={fetched}>
      {({ limits, usage }) => {
        const [maxSize, maxObjects] = limits.enabled ? [limits.max_size, limits.max_objects] : [-1, -1]
        return (
          <>
            <Line label={text.quotas.size} used={usage?.size ?? 0} max={maxSize} format={formatBytes} />
            <Line label={text.quotas.objects} used={usage?.num_objects ?? 0} max={maxObjects} format={formatNumber} />
            <div class="row">
              <FormButton
                title={text.quotas.edit}
                submit={text.apply}
                inputs={{
                  size: {
                    label: text.quotas.maxSize,
                    hint: text.quotas.sizeHint,
                    first: maxSize < 0 ? '' : sizeText(maxSize),
                    isOptional: true,
                  },
                  objects: {
                    label: text.quotas.maxObjects,
                    hint: text.quotas.objectsHint,
                    first: maxObjects < 0 ? '' : maxObjects,
                    isOptional: true,
                  },
                }}
                commands={({ size, objects }) => quotaCommands(of, size, objects)}
                onDone={fetched.reload}
              />
            </div>
          </>
        )
      }}
    </Loaded>
  )
}

/** Loads on request, because computing the usage reads the whole index of each bucket. */
export function Quota({ of }: { of: Subject }) {
  const [isShown, setShown] = useState(false)
  if (isShown)
    return (
      <div class="stack tight">
        <Figures of={of} />
      </div>
    )
  return (
    <div class="row">
      <button type="button" onClick={() => setShown(true)}>
        {text.quotas.show}
      </button>
    </div>
  )
}
