// The panel of an S3 object: preview, metadata, tags and versions.
import type { KeyDetails, KeyVersion, Pair, Versioning } from '../../../contract/browse.ts'
import { ApiError, apiUrl, Badge, Facts, formatBytes, formatDate, go, href, Loaded, Notice } from '../../kit/mod.ts'
import { type Item, useBrowseQuery } from '../item.ts'
import { ItemLinks, ItemPanel, Section } from '../layout.tsx'
import { Name } from '../parts/name.tsx'
import { Paged } from '../parts/paged.tsx'
import { Prompt } from '../parts/prompt.tsx'
import { Preview } from '../preview/preview.tsx'
import { text } from '../texts.ts'
import { HistorySection } from './history.tsx'
import { LinkButton } from './link.tsx'
import { can } from './rights/rights.tsx'
import { type Key, remove, restore, s3Url, setTags } from './s3.ts'
import { s3Text } from './texts.ts'

function Tags({ target, tags }: { target: Key; tags: readonly Pair[] }) {
  const without = (name: string): Pair[] => tags.filter(([other]) => other !== name)
  const fields = [{ label: text.name }, { label: s3Text.value, mayBeEmpty: true }]
  return (
    <Section title={s3Text.tags}>
      {tags.map(([name, value]) => (
        <div key={name} class="browse-line">
          <Name of={`${name} = ${value}`} />
          {can('tag') && <Prompt label={s3Text.removeTag} class="quiet small" change={() => setTags(target, without(name))} />}
        </div>
      ))}
      {can('tag') && (
        <div class="row">
          <Prompt
            label={s3Text.setTag}
            class="small"
            fields={fields}
            change={(name, value) => setTags(target, [...without(name), [name, value]])}
          />
        </div>
      )}
    </Section>
  )
}

function Version({ shown, of, isKeeping }: { shown: Key; of: KeyVersion; isKeeping: boolean }) {
  const { bucket, key } = shown
  const { id, isLatest, isMarker } = of
  const target = { bucket, key, version: id }
  const date = formatDate(of.modifiedMs)
  const after = (): void => go('buckets', { bucket, key }, { replace: true })
  const removal = () => ({ ...remove(target), after })
  return (
    <li aria-current={shown.version ? shown.version === id : isLatest}>
      <div class="browse-line">
        {isMarker ? <span>{date}</span> : <a href={href('buckets', isLatest ? { bucket, key } : target)}>{date}</a>}
        {isLatest && <Badge tone="ok">{s3Text.latest}</Badge>}
        {isMarker ? <Badge tone="warn">{s3Text.marker}</Badge> : <span>{formatBytes(of.size)}</span>}
      </div>
      <code class="muted">{id}</code>
      {isMarker ? (
        <div class="row">{can('deleteVersion') && <Prompt label={s3Text.removeMarker} class="small" change={removal} />}</div>
      ) : (
        <div class="row">
          {can('readVersion') && (
            <a class="button small" href={apiUrl('browse/buckets/content', target)} download>
              {text.download}
            </a>
          )}
          {!isLatest && can('readVersion', 'write') && (
            <Prompt
              label={s3Text.restore}
              class="small"
              warning={isKeeping ? undefined : s3Text.keepsNone}
              change={() => ({ ...restore(target), after })}
            />
          )}
          {can('deleteVersion') && (
            <Prompt label={s3Text.removeVersion} class="small" warning={s3Text.askRemoveVersion(date)} change={removal} />
          )}
        </div>
      )}
    </li>
  )
}

function Details({ target, of }: { target: Key; of: KeyDetails }) {
  const item: Item = { browser: 'buckets', query: target }
  return (
    <>
      <ItemLinks item={item} follow={{ name: s3Url(target) + (target.version ? `?versionId=${target.version}` : '') }}>
        <LinkButton method="GET" target={target} />
      </ItemLinks>
      <Preview item={item} name={target.key} size={of.size} type={of.type} stamp={of.etag} />
      <Facts
        items={[
          [text.size, formatBytes(of.size)],
          [text.modified, formatDate(of.modifiedMs)],
          [s3Text.type, of.type],
          ['ETag', of.etag],
          ...of.metadata,
        ]}
      />
      {(can('tag') || of.tags.length > 0) && <Tags target={target} tags={of.tags} />}
    </>
  )
}

export function KeyPanel({ target, prefix }: { target: Key; prefix: string }) {
  const { bucket, key, version } = target
  const details = useBrowseQuery<KeyDetails>('buckets/details', target)
  const { value: versioning = 'Off' } = useBrowseQuery<Versioning>('buckets/versioning', { bucket })
  const isKeeping = versioning === 'Enabled'
  const isGone = details.error instanceof ApiError && details.error.status === 404
  const removal = () => ({ ...remove(target), after: () => isKeeping || go('buckets', { bucket, prefix }) })
  const action = !isGone && !version && can('delete') && (
    <Prompt label={text.delete} class="danger small" warning={isKeeping ? s3Text.askMark(key) : text.askDelete(key)} change={removal} />
  )
  return (
    <ItemPanel action={action} name={key.slice(prefix.length)} back={href('buckets', { bucket, prefix })}>
      {version && <Notice>{s3Text.showsVersion(version)}</Notice>}
      {isGone ? <Notice tone="warn">{s3Text.gone}</Notice> : <Loaded from={details}>{(of) => <Details target={target} of={of} />}</Loaded>}
      <HistorySection bucket={bucket} prefix={prefix} chosen={key} />
      {(versioning !== 'Off' || !can('seeVersioning')) && can('listVersions') && (
        <Section title={s3Text.versions}>
          <Paged<KeyVersion> route="buckets/versions" query={{ bucket, key }}>
            {(versions) => (
              <ul class="browse-versions" aria-label={s3Text.versions}>
                {versions.map((one) => (
                  <Version key={one.id} shown={target} of={one} isKeeping={isKeeping} />
                ))}
              </ul>
            )}
          </Paged>
        </Section>
      )}
    </ItemPanel>
  )
}
