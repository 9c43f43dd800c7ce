// HistorySection: leads from a folder or a key to its activity, and to its earlier states.
import { href } from '../../kit/mod.ts'
import { Section } from '../layout.tsx'
import { PastButton } from './restore/past.tsx'
import { can } from './rights/rights.tsx'
import { s3Text } from './texts.ts'

export function HistorySection({ bucket, prefix, chosen }: { bucket: string; prefix: string; chosen?: string }) {
  const [seesActivity, seesPast] = [can('listAll', 'readLogging'), can('listVersions', 'seeVersioning')]
  if (!seesActivity && !seesPast) return null
  return (
    <Section>
      <div class="row">
        {seesActivity && (
          <a class="button small" href={href('activity', { bucket, prefix: chosen ?? (prefix || undefined) })}>
            {s3Text.activity}
          </a>
        )}
        {seesPast && <PastButton bucket={bucket} prefix={prefix} chosen={chosen} />}
      </div>
    </Section>
  )
}
