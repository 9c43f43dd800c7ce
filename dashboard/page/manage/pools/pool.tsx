// One pool: its settings and its snapshots.
import type { Pool } from '../../../contract/live.ts'
import {
  ask,
  Card,
  Empty,
  Facts,
  formatBytes,
  formatDate,
  formatNumber,
  go,
  href,
  Loaded,
  Notice,
  Table,
  useFetched,
} from '../../kit/mod.ts'
import { withNames } from '../command-args.ts'
import { FormButton } from '../form.tsx'
import { SelectionCards } from '../selection.tsx'
import { text } from '../texts.ts'

export const PG_RANGE = [1, 65_536] as const

/** The output of `osd pool ls detail`. */
interface Detail {
  readonly pool: number
  readonly flags_names: string
  readonly quota_max_bytes: number
  readonly quota_max_objects: number
  readonly pool_snaps: readonly { readonly name: string; readonly stamp: string }[]
}
interface Props {
  readonly pool: Pool
  readonly detail: Detail
  reload(): void
}

function Settings({ pool, detail: { quota_max_bytes: maxBytes, quota_max_objects: maxObjects }, reload }: Props) {
  const { name } = pool
  return (
    <Card title={<span class="name">{name}</span>} actions={<a href={href('charts', { pool: name })}>{text.charts}</a>}>
      <Facts
        items={[
          [
            text.objects,
            <a key="objects" href={href('objects', { pool: name })}>
              {formatNumber(pool.objects)}
            </a>,
          ],
          [
            text.pgs,
            <a key="pgs" href={href('pgs', { pool: name })}>
              {formatNumber(pool.pgNum)}
            </a>,
          ],
          [text.rule, pool.rule],
          [text.quotaBytes, maxBytes ? formatBytes(maxBytes) : undefined],
          [text.quotaObjects, maxObjects ? formatNumber(maxObjects) : undefined],
        ]}
      />
      {pool.applications.includes('rgw') && <Notice tone="warn">{text.ofGateways}</Notice>}
      <div class="row">
        <FormButton
          title={text.changePgs}
          submit={text.apply}
          inputs={{ pgs: { label: text.pgs, first: pool.pgNum, range: PG_RANGE } }}
          commands={({ pgs }) => [withNames('osd pool set', name, 'pg_num', pgs)]}
          onDone={reload}
        />
        <FormButton
          title={text.quota}
          submit={text.apply}
          inputs={{
            max_bytes: { label: text.quotaBytes, first: maxBytes, hint: `${text.sizeHint}; ${text.quotaHint}` },
            max_objects: { label: text.quotaObjects, first: maxObjects, hint: text.quotaHint },
          }}
          commands={(limits) => Object.entries(limits).map((limit) => withNames('osd pool set-quota', name, ...limit))}
          onDone={reload}
        />
        <FormButton
          title={text.rename}
          inputs={{ to: { label: text.newName, first: name } }}
          commands={({ to }) => [withNames('osd pool rename', name, to)]}
          onDone={({ to }) => go('pools', { pool: to }, { replace: true })}
        />
        <FormButton
          title={text.remove}
          warning={text.removePool(name, pool.objects)}
          commands={() => [withNames('osd pool rm --yes-i-really-really-mean-it', name, name)]}
          onDone={() => go('pools')}
        />
      </div>
    </Card>
  )
}

function Snapshots({ pool, detail, reload }: Props) {
  // A pool snapshot would permanently prevent RBD and CephFS from taking self-managed snapshots.
  const hasOwn = detail.flags_names.includes('selfmanaged_snaps') || pool.applications.some((one) => one === 'rbd' || one === 'cephfs')
  if (hasOwn && detail.pool_snaps.length === 0)
    return (
      <Card title={text.snapshots}>
        <Empty>{text.ownSnapshots}</Empty>
      </Card>
    )
  const make = (
    <FormButton
      title={text.newSnapshot}
      submit={text.create}
      inputs={{ name: { label: text.name } }}
      commands={({ name }) => [withNames('osd pool mksnap', pool.name, name)]}
      onDone={reload}
    />
  )
  return (
    <Card title={text.snapshots} actions={make}>
      <Table
        label={text.snapshots}
        rows={detail.pool_snaps}
        rowKey={({ name }) => name}
        empty={text.noSnapshots}
        columns={[
          { title: text.name, cell: ({ name }) => <span class="name">{name}</span> },
          { title: text.made, cell: ({ stamp }) => formatDate(stamp.replace('+0000', 'Z')), isMinor: true },
          {
            title: text.actions,
            cell: ({ name }) => (
              <FormButton
                title={text.remove}
                class="small"
                warning={text.removeSnapshot(name)}
                commands={() => [withNames('osd pool rmsnap', pool.name, name)]}
                onDone={reload}
              />
            ),
          },
        ]}
      />
    </Card>
  )
}

export function PoolCards({ pool, epoch }: { pool: Pool; epoch: number }) {
  const load = async (signal: AbortSignal) =>
    (await ask<Detail[]>(['osd', 'pool', 'ls', 'detail'], signal)).find((one) => one.pool === pool.id)
  const fetched = useFetched(load, [pool.id], epoch)
  return (
    <Loaded from={fetched}>
      {(detail) =>
        detail && (
          <SelectionCards>
            <Settings pool={pool} detail={detail} reload={fetched.reload} />
            <Snapshots pool={pool} detail={detail} reload={fetched.reload} />
          </SelectionCards>
        )
      }
    </Loaded>
  )
}
