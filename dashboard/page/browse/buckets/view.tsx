// The bucket browser: the list of buckets, or one folder of a bucket. #/buckets?bucket=B&prefix=P&key=K&version=V

import { useEffect, useState } from 'preact/hooks'
import type { BucketEntry, BucketUsage } from '../../../contract/browse.ts'
import type { PublicMark } from '../../../contract/public-access.ts'
import {
  Action,
  Card,
  type Column,
  endpoint,
  formatBytes,
  formatDate,
  formatNumber,
  get,
  go,
  href,
  Loaded,
  loadEndpoint,
  route,
  session,
  Table,
  useFetched,
} from '../../kit/mod.ts'
import { Quota } from '../../manage/quota.tsx'
import { changed, changes } from '../item.ts'
import { Browser, Section } from '../layout.tsx'
import { Searchable } from '../parts/listing.tsx'
import { EntryLink, Name } from '../parts/name.tsx'
import { Paged } from '../parts/paged.tsx'
import { Prompt } from '../parts/prompt.tsx'
import { text } from '../texts.ts'
import type { Destination } from '../uploads/queue.ts'
import { KeysSection } from './access-keys.tsx'
import { Contents } from './contents.tsx'
import { crumbsOf } from './crumbs.ts'
import { DocumentSection } from './documents.tsx'
import { HistorySection } from './history.tsx'
import { KeyPanel } from './key.tsx'
import { LinkButton } from './link.tsx'
import { NewBucket } from './new-bucket.tsx'
import { Mark, usePublicMarks } from './public/mark.tsx'
import { PublicSection } from './public/section.tsx'
import { PastView } from './restore/past.tsx'
import { Limits } from './rights/limits.tsx'
import { can, WithRights } from './rights/rights.tsx'
import { rightsText } from './rights/texts.ts'
import { folderOf, makeFolder, removeBucket, removeFolder, s3Url } from './s3.ts'
import { DownloadButton } from './selection/download.tsx'
import { BatchCard } from './selection/progress.tsx'
import { Setting } from './setting.tsx'
import { SpaceSection } from './survey/space.tsx'
import { s3Text } from './texts.ts'
import { VersioningBadge, VersioningSection } from './versioning.tsx'

const isAdministrator = (): boolean => !session.value?.s3User

/** A browser allows only six connections to the server in total. */
const CONCURRENT_REQUESTS = 2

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

/** One page of buckets. Their sizes arrive separately, so that a slow or unreadable bucket does not delay the list. */
function BucketTable({ buckets, empty }: { buckets: readonly BucketEntry[]; empty: string }) {
  const usages = useUsages(buckets)
  const markOf = usePublicMarks(buckets.map(({ name }) => name))
  const marked = ({ name }: BucketEntry) => (
    <div class="row">
      <EntryLink kind="folder" name={name} to={href('buckets', { bucket: name })} />
      <Mark of={markOf(name)} />
    </div>
  )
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
    { title: text.name, cell: marked },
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

function AllBuckets() {
  return (
    <Browser crumbs={[[s3Text.all, href('buckets')]]} tools={can('createBucket') && <NewBucket />}>
      <p class="muted">
        {isAdministrator() ? s3Text.intro : s3Text.ownIntro} <code>{endpoint.value}</code>
      </p>
      <Searchable>
        {(search) => (
          <Paged<BucketEntry> route="buckets/all" query={{ search }}>
            {(buckets) => (
              <BucketTable buckets={buckets} empty={search ? text.noMatch : (can('createBucket') ? s3Text : rightsText).noBuckets} />
            )}
          </Paged>
        )}
      </Searchable>
    </Browser>
  )
}

function BucketPanel({ bucket, prefix, mark }: { bucket: string; prefix: string; mark: PublicMark | undefined }) {
  // Commands name a tenant's bucket TENANT/BUCKET.
  const storedName = bucket.replace(':', '/')
  const after = (): void => go('buckets', prefix === '' ? {} : { bucket, prefix: folderOf(prefix.slice(0, -1)) })
  return (
    <Card class="browse-settings" title={<Name of={s3Url({ bucket, key: prefix })} />}>
      <HistorySection bucket={bucket} prefix={prefix} />
      {prefix === '' && can('policy') && <PublicSection bucket={bucket} mark={mark} />}
      {can('list') && <SpaceSection bucket={bucket} prefix={prefix} />}
      {prefix === '' && can('listAll') && <KeysSection bucket={bucket} />}
      <VersioningSection bucket={bucket} />
      {prefix === '' && (
        <>
          <DocumentSection bucket={bucket} name="lifecycle" />
          <DocumentSection bucket={bucket} name="cors" />
          <DocumentSection bucket={bucket} name="policy" />
          {isAdministrator() && <Setting title={s3Text.quota} control={<Quota of={{ bucket: storedName }} />} />}
        </>
      )}
      {can('write') && <Setting title={s3Text.link} control={<LinkButton method="PUT" target={{ bucket, key: prefix }} />} />}
      {(prefix === '' ? can('deleteBucket') : can('list', 'delete')) && (
        <Section>
          {prefix === '' ? (
            <div class="row">
              <Prompt label={s3Text.remove} warning={s3Text.askRemove(bucket)} change={() => ({ ...removeBucket(bucket), after })} />
              {isAdministrator() && (
                <Prompt
                  label={s3Text.purge}
                  warning={s3Text.askPurge(bucket)}
                  change={() => ({ words: ['bucket', 'rm', `--bucket=${storedName}`, '--purge-objects'], after })}
                />
              )}
            </div>
          ) : (
            <div class="row">
              <Prompt
                label={text.deleteFolder}
                warning={text.askDeleteFolder(prefix)}
                change={() => ({ ...removeFolder(bucket, prefix), after })}
              />
            </div>
          )}
        </Section>
      )}
    </Card>
  )
}

function Folder({ bucket, prefix, chosen, version }: { bucket: string; prefix: string; chosen?: string; version?: string }) {
  const mark = usePublicMarks([bucket])(bucket)
  const destination: Destination = (name) => ({ browser: 'buckets', query: { bucket, key: prefix + name } })
  const create = (name: string) => makeFolder({ bucket, key: `${prefix}${name.replace(/^\/+|(?<!\/)\/+$/g, '')}/` })
  return (
    <Browser
      crumbs={crumbsOf(bucket, prefix)}
      mark={<Mark of={mark} />}
      destination={can('write') ? destination : undefined}
      tools={
        <>
          {can('list', 'read') && <DownloadButton label={s3Text.downloadAll} selection={{ bucket, prefix, names: 'all' }} />}
          {can('list', 'write') && <Prompt label={text.newFolder} fields={[{ label: text.name }]} change={create} />}
        </>
      }
      panel={
        chosen ? (
          <KeyPanel key={chosen} target={{ bucket, key: chosen, version }} prefix={prefix} />
        ) : (
          <BucketPanel bucket={bucket} prefix={prefix} mark={mark} />
        )
      }
    >
      <Limits bucket={bucket} prefix={prefix} />
      {can('list') && <Contents bucket={bucket} prefix={prefix} chosen={chosen} />}
    </Browser>
  )
}

export function BucketsView() {
  const { bucket, prefix: given = '', key, version, at } = Object.fromEntries(route.value.params)
  const prefix = folderOf(key ?? given)
  const gateway = useFetched(loadEndpoint, [], changes.value)
  if (gateway.value === '')
    return (
      <Card title={s3Text.noGateway}>
        <Action label={s3Text.addGateway} tone="primary" words={['cluster', 'add-rgw']} onDone={changed} />
      </Card>
    )
  return (
    <>
      <BatchCard />
      <Loaded from={gateway}>
        {() => (
          <WithRights bucket={bucket} prefix={prefix}>
            {bucket && at !== undefined ? (
              <PastView key={`${bucket}/${key ?? prefix}`} bucket={bucket} prefix={prefix} chosen={key} at={at} />
            ) : bucket ? (
              <Folder key={`${bucket}/${prefix}`} bucket={bucket} prefix={prefix} chosen={key} version={version} />
            ) : (
              <AllBuckets />
            )}
          </WithRights>
        )}
      </Loaded>
    </>
  )
}
