// BucketTable: one page of buckets. Their sizes arrive separately, so that a slow or unreadable bucket does not delay the list.
import { useEffect, useState } from 'preact/hooks'
import type { BucketEntry, BucketUsage, Versioning } from '../../../contract/browse.ts'
import { Badge, type Column, formatBytes, formatDate, formatNumber, get, href, session, Table } from '../../kit/mod.ts'
import { EntryLink, Name } from '../parts/name.tsx'
import { text } from '../texts.ts'
import { s3Text } from './texts.ts'

/** A browser allows only six connections to the server in total. */
const CONCURRENT_REQUESTS = 2

export const VersioningBadge = ({ of }: { of: Versioning }) => (
  <Badge tone={of === 'Enabled' ? 'ok' : 'neutral'}>{s3Text.versionings[of]}</Badge>
)

function useUsages(buckets: readonly BucketEntry[]): ReadonlyMap<string, BucketUsage | Error> {
  const [usages, setUsages] = useState(new Map<string, BucketUsage | Error>())
  useEffect(() => {
    const shown = new AbortController()
    const waiting = buckets.values()
    async function fetchUsages(): Promise<void> {
      for (const { name } of waiting) {
        const usage = await get<BucketUsage>('browse/buckets/usage', { bucket: name }, shown.signal).catch((error: Error) => error)
        if (shown.signal.aborted) return
        setUsages((known) => new Map(known).set(name, usage))
      }
    }
    for (let lane = 0; lane < CONCURRENT_REQUESTS; lane++) void fetchUsages()
    return () => shown.abort()
  }, [buckets])
  return usages
}

export function BucketTable({ buckets, empty }: { buckets: readonly BucketEntry[]; empty: string }) {
  const usages = useUsages(buckets)
  function figure(name: string, format: (usage: BucketUsage) => string) {
    const usage = usages.get(name)
    if (usage instanceof Error) return <small title={usage.message}>{s3Text.unknown}</small>
    return usage ? format(usage) : '…'
  }
  const details: Column<BucketEntry>[] = [
    { title: text.owner, isMinor: true, cell: ({ owner = '' }) => <Name of={owner} /> },
    { title: s3Text.versioning, isMinor: true, cell: ({ versioning = 'Off' }) => <VersioningBadge of={versioning} /> },
  ]
  const columns: Column<BucketEntry>[] = [
    { title: text.name, cell: ({ name }) => <EntryLink kind="folder" name={name} to={href('buckets', { bucket: name })} /> },
    ...(session.value?.s3User ? [] : details),
    { title: s3Text.objects, isNumber: true, cell: ({ name }) => figure(name, ({ objects }) => formatNumber(objects)) },
    { title: text.size, isNumber: true, cell: ({ name }) => figure(name, ({ size }) => formatBytes(size)) },
    { title: s3Text.created, isNumber: true, isMinor: true, cell: ({ createdMs }) => <span class="muted">{formatDate(createdMs)}</span> },
  ]
  return (
    <>
      <Table label={text.contents} columns={columns} rows={buckets} rowKey={({ name }) => name} empty={empty} />
      {buckets.length > 0 && <small>{s3Text.usageHint}</small>}
    </>
  )
}
