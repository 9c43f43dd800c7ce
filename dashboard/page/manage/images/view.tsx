// The images view: the block images of one pool and namespace.
import type { Pool } from '../../../contract/live.ts'
import { Action, ask, Card, Field, formatBytes, go, href, Loaded, route, Table, useFetched } from '../../kit/mod.ts'
import { latest } from '../../live/store.ts'
import { type ImageLocation, placeFlags, rbdWords } from '../command-args.ts'
import { FormButton } from '../form.tsx'
import { SelectionCards } from '../selection.tsx'
import { text } from '../texts.ts'
import { Image } from './image.tsx'
import { type ImageEntry, nameInput, parentOf, sizeInput } from './image-entry.ts'
import { Snapshots } from './snapshots.tsx'

const isForImages = ({ name, applications }: Pool): boolean => name === 'rbd' || applications.includes('rbd')
const mayHaveImages = (pool: Pool): boolean =>
  !pool.erasure && (isForImages(pool) || !pool.applications.some((one) => one === 'rgw' || one === 'cephfs'))

function Choice({
  label,
  value,
  names,
  onChange,
}: {
  label: string
  value: string
  names: readonly string[]
  onChange(name: string): void
}) {
  return (
    <Field label={label}>
      <select value={value} onChange={(event) => onChange(event.currentTarget.value)}>
        {names.map((name) => (
          <option key={name} value={name}>
            {name || text.none}
          </option>
        ))}
      </select>
    </Field>
  )
}

function PlaceChoice({ place: { pool, namespace }, pools }: { place: ImageLocation; pools: readonly Pool[] }) {
  const { value: spaces = [] } = useFetched(
    (signal) => ask<{ name: string }[]>(['rbd', 'namespace', 'ls', ...placeFlags(pool)], signal),
    [pool],
  )
  return (
    <div class="row">
      <Choice label={text.pool} value={pool} names={pools.map(({ name }) => name)} onChange={(name) => go('images', { pool: name })} />
      {spaces.length > 0 && (
        <Choice
          label={text.namespace}
          value={namespace}
          names={['', ...spaces.map(({ name }) => name)]}
          onChange={(name) => go('images', { pool, namespace: name })}
        />
      )}
    </div>
  )
}

function ImagesOf({ place }: { place: ImageLocation }) {
  const listed = useFetched(
    (signal) => ask<ImageEntry[]>(['rbd', 'ls', '-l', ...placeFlags(place.pool, place.namespace)], signal),
    [place.pool, place.namespace],
  )
  const byImage = Map.groupBy(listed.value ?? [], ({ image }) => image)
  const [chosen, ...snapshots] = byImage.get(route.value.params.get('image') ?? '') ?? []
  const show = (image?: string): void => {
    listed.reload()
    go('images', { ...place, image }, { replace: true })
  }
  const make = (
    <FormButton
      title={text.newImage}
      submit={text.create}
      class="primary"
      inputs={{ name: nameInput(), size: sizeInput('1G') }}
      commands={({ name, size }) => [rbdWords('create', place, [name], [`--size=${size}`])]}
      onDone={({ name }) => show(name)}
    />
  )
  return (
    <>
      <Card title={text.allImages} actions={make}>
        <Loaded from={listed}>
          {(rows) => (
            <Table
              label={text.allImages}
              rows={rows.filter(({ snapshot }) => snapshot === undefined)}
              rowKey={({ image }) => image}
              isCurrent={(row) => row === chosen}
              empty={text.noImages}
              columns={[
                {
                  title: text.name,
                  cell: ({ image }) => (
                    <a class="name" href={href('images', { ...place, image })}>
                      {image}
                    </a>
                  ),
                },
                { title: text.parent, cell: (row) => <span class="name">{parentOf(row)}</span>, isMinor: true },
                { title: text.snapshots, cell: ({ image }) => (byImage.get(image)?.length ?? 1) - 1, isNumber: true },
                { title: text.size, cell: ({ size }) => formatBytes(size), isNumber: true },
              ]}
            />
          )}
        </Loaded>
      </Card>
      {chosen && (
        <SelectionCards key={chosen.image}>
          <Image place={place} listed={chosen} show={show} />
          <Snapshots place={place} image={chosen.image} snapshots={snapshots} show={show} />
        </SelectionCards>
      )}
    </>
  )
}

export function Images() {
  if (!latest.value) return null
  const { params } = route.value
  const pools = latest.value.pools.filter(mayHaveImages)
  const pool = pools.find(({ name }) => name === params.get('pool')) ?? pools.find(isForImages) ?? pools[0]
  if (!pool) {
    return (
      <Card>
        <p>{text.noImagePool}</p>
        <Action
          label={text.makeImagePool}
          tone="primary"
          words={['osd', 'pool', 'create', 'rbd', '8']}
          andThen={[['rbd', 'pool', 'init', 'rbd']]}
        />
      </Card>
    )
  }
  const place = { pool: pool.name, namespace: params.get('namespace') ?? '' }
  return (
    <>
      <PlaceChoice place={place} pools={pools} />
      <ImagesOf place={place} />
    </>
  )
}
