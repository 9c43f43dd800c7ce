// A bucket's versioning, and its object lock, which keeps versioning on.
import type { BucketLock, Versioning } from '../../../contract/browse.ts'
import { Action, Badge, get, Loaded, useFetched } from '../../kit/mod.ts'
import { changed, changes, useBrowseQuery } from '../item.ts'
import { can } from './rights/rights.tsx'
import { isDenied, setVersioning } from './s3.ts'
import { Setting } from './setting.tsx'
import { s3Text } from './texts.ts'

export const VersioningBadge = ({ of }: { of: Versioning }) => (
  <Badge tone={of === 'Enabled' ? 'ok' : 'neutral'}>{s3Text.versionings[of]}</Badge>
)

const lockSentence = ({ mode, days = 0, years = 0 }: BucketLock): string =>
  mode ? s3Text.locksEach(days, years, mode === 'COMPLIANCE') : s3Text.locksOnRequest

export function VersioningSection({ bucket }: { bucket: string }) {
  const versioning = useBrowseQuery<Versioning>('buckets/versioning', { bucket })
  const isOn = versioning.value === 'Enabled'
  const asksForLock = isOn && can('seeLock')
  const load = async (signal: AbortSignal): Promise<BucketLock> =>
    asksForLock ? get('browse/buckets/retention', { bucket }, signal) : { isEnabled: false }
  const lock = useFetched(load, [bucket, asksForLock], changes.value)
  if (isDenied(versioning)) return null
  const control = versioning.value && can('versioning') && lock.value?.isEnabled === false && (
    <Action label={isOn ? s3Text.suspend : s3Text.enable} {...setVersioning(bucket, isOn ? 'Suspended' : 'Enabled')} onDone={changed} />
  )
  return (
    <Setting title={s3Text.versioning} state={versioning.value && <VersioningBadge of={versioning.value} />} control={control}>
      <Loaded from={versioning}>{() => <p class="muted">{isOn ? s3Text.keepsVersions : s3Text.keepsNone}</p>}</Loaded>
      {asksForLock && lock.value?.isEnabled !== false && (
        <Loaded from={lock}>{(found) => <p class="muted">{lockSentence(found)}</p>}</Loaded>
      )}
    </Setting>
  )
}
