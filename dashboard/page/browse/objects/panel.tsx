// The panel of a RADOS object, at the head or at a snapshot.
import { nameFromUrl, type ObjectDetails, type Value } from '../../../contract/browse.ts'
import { Facts, formatBytes, formatDate, go, href, Loaded, Notice } from '../../kit/mod.ts'
import { type Item, useBrowseQuery } from '../item.ts'
import { ItemLinks, ItemPanel, Section, Values } from '../layout.tsx'
import { Name } from '../parts/name.tsx'
import { Paged } from '../parts/paged.tsx'
import { Prompt } from '../parts/prompt.tsx'
import { Preview } from '../preview/preview.tsx'
import { text } from '../texts.ts'
import { type ObjectLocation, rados } from './location.ts'
import { radosText } from './texts.ts'

interface Props {
  readonly place: ObjectLocation
  readonly name: string
  /** Warns about the application data that a change would damage. */
  readonly warning: string | undefined
}

const lines = (all: readonly string[]) => <span class="name">{all.join('\n') || radosText.none}</span>
const valuesOrNone = (values: readonly Value[]) => (values.length > 0 ? <Values values={values} /> : <p class="muted">{radosText.none}</p>)

function Details({ place, name, of }: Props & { of: ObjectDetails }) {
  const item: Item = { browser: 'objects', query: place }
  const rollback = (snapshot: string) => () => ({
    words: rados(place, 'rollback', name, snapshot),
    after: () => go('objects', { ...place, snap: undefined }),
  })
  const namespace = place.namespace && nameFromUrl(place.namespace)
  // The data path view accepts only valid Unicode names without a locator key.
  const canFollow = !place.locator && name.isWellFormed()
  return (
    <>
      <ItemLinks item={item} follow={canFollow ? { name: `rados:${place.pool}/${name}`, namespace } : undefined} />
      <Preview item={item} name={name} size={of.size} stamp={of.version} />
      <Facts
        items={[
          [text.size, formatBytes(of.size)],
          [text.modified, formatDate(of.modifiedMs)],
          [radosText.version, of.version],
          [radosText.namespace, namespace && <Name of={namespace} />],
          [radosText.locator, place.locator && <Name of={nameFromUrl(place.locator)} />],
          [
            radosText.pg,
            <a key="pg" href={href('pgs', { pg: of.pg })}>
              {of.pg}
            </a>,
          ],
          ['OSD', of.osds.map((osd) => `osd.${osd}`).join(', ')],
          [radosText.locks, lines(of.locks.map((lock) => radosText.lock(lock.name, lock.isShared, lock.holders.join(', '))))],
          [radosText.watchers, lines(of.watchers.map(({ client, addr }) => `${client} ${addr}`))],
        ]}
      />
      <Section title={text.xattrs}>{valuesOrNone(of.xattrs)}</Section>
      <Section title={radosText.omap}>
        {of.omapHeader && <Values values={[{ ...of.omapHeader, name: radosText.omapHeader }]} />}
        <Paged<Value> route="objects/omap" query={place}>
          {valuesOrNone}
        </Paged>
      </Section>
      {of.snapshots.length > 0 && (
        <Section title={text.snapshots}>
          {of.snapshots.map((snapshot) => (
            <div key={snapshot.id} class="browse-line">
              <a href={href('objects', { ...place, snap: snapshot.id })}>
                <Name of={snapshot.name ?? `#${snapshot.id}`} />
              </a>
              <span>{formatBytes(snapshot.size)}</span>
              {snapshot.name && (
                <Prompt
                  label={radosText.rollback}
                  class="small"
                  warning={radosText.askRollback(snapshot.name)}
                  change={rollback(snapshot.name)}
                />
              )}
            </div>
          ))}
        </Section>
      )}
    </>
  )
}

export function ObjectPanel(props: Props) {
  const { place, name, warning = '' } = props
  const listing = { pool: place.pool, only: place.only }
  const details = useBrowseQuery<ObjectDetails>('objects/details', place)
  const removal = () => ({ words: rados(place, 'rm', name), after: () => go('objects', listing) })
  const action = !place.snap && (
    <Prompt label={text.delete} class="danger small" warning={`${text.askDelete(name)} ${warning}`} change={removal} />
  )
  return (
    <ItemPanel action={action} name={name} back={href('objects', listing)}>
      {place.snap && (
        <Notice>
          {text.inSnapshot} <a href={href('objects', { ...place, snap: undefined })}>{radosText.showNow}</a>
        </Notice>
      )}
      <Loaded from={details}>{(of) => <Details {...props} of={of} />}</Loaded>
    </ItemPanel>
  )
}
