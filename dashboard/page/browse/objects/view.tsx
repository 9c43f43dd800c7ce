// The RADOS object browser: the list of pools, or the objects of one pool.
import { nameFromUrl, nameInUrl, OBJECT_UPLOAD_BYTES_MAX, type ObjectEntry, type PoolEntry } from '../../../contract/browse.ts'
import { Card, type Column, go, href, Loaded, Notice, route, Table } from '../../kit/mod.ts'
import { useBrowseQuery } from '../item.ts'
import { Browser, type Crumb, Section } from '../layout.tsx'
import { entryColumns, Listing } from '../parts/listing.tsx'
import { EntryLink, Name } from '../parts/name.tsx'
import { Snapshots } from '../parts/snapshots.tsx'
import { text } from '../texts.ts'
import type { Destination } from '../uploads/queue.ts'
import { type ObjectLocation, rados } from './location.ts'
import { ObjectPanel } from './panel.tsx'
import { radosText } from './texts.ts'

/** Returns the label of the application that stores its data in a pool. */
const applicationLabel = (pool: PoolEntry | undefined): string | undefined =>
  Object.entries(radosText.applications).find(([name]) => pool?.applications.includes(name))?.[1]

function Pools({ pools }: { pools: readonly PoolEntry[] }) {
  const columns: Column<PoolEntry>[] = [
    { title: text.name, cell: ({ name }) => <EntryLink kind="folder" name={name} to={href('objects', { pool: name })} /> },
    { title: radosText.holds, cell: (pool) => applicationLabel(pool) ?? pool.applications.join(', ') },
  ]
  return (
    <Browser
      crumbs={[[radosText.all, href('objects')]]}
      tools={
        <a class="button" href={href('pools')}>
          {radosText.manage}
        </a>
      }
    >
      <p class="muted">{radosText.intro}</p>
      <Table label={radosText.all} columns={columns} rows={pools} rowKey={({ name }) => name} />
    </Browser>
  )
}

function PoolPanel({ of, warning }: { of: PoolEntry; warning: string | undefined }) {
  const snap = (verb: string) => (name: string) => rados({ pool: of.name }, verb, name)
  return (
    <Card title={<Name of={of.name} />}>
      <p class="muted">{radosText.orderHint}</p>
      <a href={href('pgs', { pool: of.name })}>{radosText.showPgs}</a>
      {/* A pool snapshot would permanently prevent RBD and CephFS from taking self-managed snapshots. */}
      {warning ? (
        <Notice tone="warn">{warning}</Notice>
      ) : (
        <Section title={text.snapshots}>
          <Snapshots names={of.snapshots} create={snap('mksnap')} remove={snap('rmsnap')} />
        </Section>
      )}
    </Card>
  )
}

function Pool({ place, entry }: { place: ObjectLocation; entry: PoolEntry | undefined }) {
  const { pool, only, object } = place
  const application = applicationLabel(entry)
  const warning = application && radosText.belongsTo(application)
  const crumbs: Crumb[] = [
    [radosText.all, href('objects')],
    [pool, href('objects', { pool })],
  ]
  if (only !== undefined) crumbs.push([nameFromUrl(only) || radosText.defaultNamespace, href('objects', { pool, only })])
  const destination: Destination = (name) => {
    const query = { pool, namespace: only, object: nameInUrl(name) }
    return { browser: 'objects', query, bytesMax: OBJECT_UPLOAD_BYTES_MAX }
  }
  const linkOf = ({ name, namespace, locator }: ObjectEntry): string =>
    href('objects', {
      pool,
      only,
      object: nameInUrl(name),
      namespace: nameInUrl(namespace) || undefined,
      locator: nameInUrl(locator) || undefined,
    })
  const current = href('objects', { pool, only, object, namespace: place.namespace, locator: place.locator })
  const columns = entryColumns(linkOf).toSpliced(1, 0, {
    title: radosText.namespace,
    isMinor: true,
    cell: ({ namespace }) => (
      <a class="muted" href={href('objects', { pool, only: nameInUrl(namespace) })}>
        <Name of={namespace || radosText.defaultNamespace} />
      </a>
    ),
  })
  const panel = object ? (
    <ObjectPanel key={current} place={place} name={nameFromUrl(object)} warning={warning} />
  ) : (
    entry && <PoolPanel of={entry} warning={warning} />
  )
  return (
    <Browser crumbs={crumbs} destination={entry && destination} panel={panel}>
      <Listing
        route="objects/list"
        query={{ pool, namespace: only }}
        columns={columns}
        isCurrent={(one) => linkOf(one) === current}
        empty={radosText.empty}
      >
        <input
          autocapitalize="off"
          aria-label={radosText.namespace}
          placeholder={only === '' ? radosText.defaultNamespace : radosText.allNamespaces}
          value={only ?? ''}
          onInput={(event) => go('objects', { pool, only: event.currentTarget.value || undefined }, { replace: true })}
        />
      </Listing>
    </Browser>
  )
}

export function ObjectsView() {
  const { pool, only, object, namespace, locator, snap } = Object.fromEntries(route.value.params)
  return (
    <Loaded from={useBrowseQuery<PoolEntry[]>('objects/pools')}>
      {(pools) =>
        pool ? (
          <Pool key={pool} place={{ pool, only, object, namespace, locator, snap }} entry={pools.find(({ name }) => name === pool)} />
        ) : (
          <Pools pools={pools} />
        )
      }
    </Loaded>
  )
}
