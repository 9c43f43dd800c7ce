// The buttons that inject and clear faults on one daemon or a CRUSH bucket. Each button toggles to its inverse, so it keeps the focus.
import { useState } from 'preact/hooks'
import type { CrushNode, Daemon } from '../../contract/live.ts'
import { Action, Card, hasFaults, Notice, Segmented } from '../kit/mod.ts'
import { hasEnded } from '../live/condition.ts'
import { LiveOnly } from '../live/live-only.tsx'
import { latest } from '../live/store.ts'
import { text } from './texts.ts'

const DISK_FAULTS = ['disk-slow', 'disk-full', 'disk-error'] as const
const NET_FAULTS = ['net-delay', 'net-drop'] as const
const DELAYS_MS = [20, 200, 2000]

function Injections({ daemon: { name, kind, faults } }: { daemon: Daemon }) {
  const [ms, setMs] = useState(200)
  const hasDisk = kind === 'osd' || kind === 'mon'
  return (
    <>
      <div class="card-head">
        <h3>{hasDisk ? text.diskAndNetwork : text.network}</h3>
        <Segmented label={text.delay} value={ms} onChange={(to) => setMs(to)} choices={DELAYS_MS.map((one) => [one, `${one} ms`])} />
      </div>
      {[...(hasDisk ? DISK_FAULTS : []), ...NET_FAULTS].map((fault) => {
        const isInForce = faults.some((one) => one.startsWith(fault))
        const how = isInForce ? ['clear', fault] : fault === 'disk-slow' || fault === 'net-delay' ? [fault, String(ms)] : [fault]
        return (
          <Action
            key={fault}
            subject={name}
            label={(isInForce ? text.relieve : text.inject)[fault]}
            tone={isInForce ? 'primary' : undefined}
            words={['cluster', 'inject', name, ...how]}
          />
        )
      })}
    </>
  )
}

function ProcessActions({ daemon }: { daemon: Daemon }) {
  const { name } = daemon
  const [isOver, isPaused] = [hasEnded(daemon), daemon.state === 'paused']
  const life = isOver ? 'start' : 'kill'
  const freeze = isPaused ? 'resume' : 'pause'
  return (
    <>
      <Action label={text.verbs[life]} subject={name} tone={isOver ? 'primary' : 'danger'} words={['cluster', life, name]} />
      <Action label={text.verbs.stop} subject={name} disabled={isOver || isPaused} words={['cluster', 'kill', name, '--signal', 'TERM']} />
      <Action
        label={text.verbs[freeze]}
        subject={name}
        tone={isPaused ? 'primary' : undefined}
        disabled={isOver}
        words={['cluster', freeze, name]}
      />
    </>
  )
}

/** @param name osd.1, mon.a. */
export function DaemonActions({ name }: { name: string }) {
  const now = latest.value
  if (!now) return null
  const daemon = now.daemons.find((one) => one.name === name)
  const osd = now.osds.find(({ id }) => `osd.${id}` === name)
  const mark = osd?.isIn ? 'out' : 'in'
  return (
    <LiveOnly key={name}>
      {daemon?.state === 'running' && !hasFaults() && <p>{text.isRunning(name)}</p>}
      {daemon ? <ProcessActions daemon={daemon} /> : <Notice>{text.notHere(name)}</Notice>}
      {osd && (
        <Action label={text.verbs[mark]} subject={name} tone={osd.isIn ? undefined : 'primary'} words={['osd', mark, String(osd.id)]} />
      )}
      {daemon && hasFaults() && <Injections daemon={daemon} />}
      {daemon?.ended && (
        <Notice tone="warn">
          {name}: {daemon.ended}
        </Notice>
      )}
    </LiveOnly>
  )
}

/** The largest bucket that gets buttons. Each OSD needs its own command, and all commands are displayed. */
const BUCKET_OSDS_MAX = 16

export function BucketActions({ bucket, osds }: { bucket: CrushNode; osds: readonly number[] }) {
  const names = new Set(osds.map((id) => `osd.${id}`))
  const daemons = latest.value?.daemons.filter(({ name }) => names.has(name)) ?? []
  if (!hasFaults() || daemons.length === 0 || daemons.length > BUCKET_OSDS_MAX) return null
  const alive = daemons.filter((daemon) => !hasEnded(daemon))
  const verb = alive.length > 0 ? 'kill' : 'start'
  const [first = [], ...others] = (alive.length > 0 ? alive : daemons).map(({ name }) => ['cluster', verb, name])
  return (
    <Card title={`${bucket.type} ${bucket.name}`}>
      <LiveOnly>
        <Action
          label={text.ofBucket[verb]}
          subject={bucket.name}
          tone={verb === 'kill' ? 'danger' : 'primary'}
          words={first}
          andThen={others}
        />
        {bucket.type === 'host' && <Action label={text.add.osd} words={['cluster', 'add-osd', `--host=${bucket.name}`]} />}
      </LiveOnly>
    </Card>
  )
}
