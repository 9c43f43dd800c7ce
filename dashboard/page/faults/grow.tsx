// The buttons that generate test data and load, and that add daemons.
import { useId, useState } from 'preact/hooks'
import type { Picture } from '../../contract/live.ts'
import { Action, ask, Card, Field, useFetched } from '../kit/mod.ts'
import { text } from './texts.ts'

export const DEMO_POOL = 'demo'
const PAUSE_OPTION = 'osd_recovery_sleep_ms'

const CREATE = [`osd pool create ${DEMO_POOL} 32`, `osd pool application enable ${DEMO_POOL} rados`]
/** Writes the same objects each time, so repeated clicks cannot fill a disk. */
const WRITE = `rados bench 10 write -p ${DEMO_POOL} -b 32768 --max-objects 500 --no-cleanup`
const READ = `rados bench 30 rand -p ${DEMO_POOL} -t 1`

function SlowMotion() {
  const options = useFetched((signal) => ask<{ section: string; name: string }[]>(['config', 'dump'], signal), [])
  const isSlow = options.value?.some(({ section, name }) => section === 'osd' && name === PAUSE_OPTION)
  const words = isSlow ? ['config', 'rm', 'osd', PAUSE_OPTION] : ['config', 'set', 'osd', PAUSE_OPTION, '100']
  return <Action label={isSlow ? text.fullSpeed : text.slowMotion} words={words} onDone={options.reload} />
}

export function Load({ now }: { now: Picture }) {
  const pool = now.pools.find(({ name }) => name === DEMO_POOL)
  const [first = [], ...others] = [...(pool ? [] : CREATE), WRITE].map((line) => line.split(' '))
  return (
    <Card title={text.load}>
      <p class="muted">{text.loadHint}</p>
      <Action label={text.write} tone={pool?.objects ? undefined : 'primary'} takesMs={10_000} words={first} andThen={others} />
      <Action label={text.read} disabled={!pool?.objects} takesMs={30_000} words={READ.split(' ')} />
      <SlowMotion />
    </Card>
  )
}

const LEVELS = ['host', 'rack'] as const

export function AddDaemons({ now }: { now: Picture }) {
  const [place, setPlace] = useState({ host: '', rack: '' })
  const id = useId()
  const flags = LEVELS.flatMap((level) => (place[level].trim() ? [`--${level}=${place[level].trim()}`] : []))
  return (
    <Card title={text.addDaemons}>
      <p class="muted">{text.addHint}</p>
      <form class="stack tight">
        <div class="faults-fields">
          {LEVELS.map((level) => (
            <Field key={level} label={text.levels[level]}>
              <input
                list={id + level}
                value={place[level]}
                placeholder={text.optional}
                onInput={(event) => setPlace({ ...place, [level]: event.currentTarget.value })}
              />
              <datalist id={id + level}>
                {now.crush
                  .filter(({ type }) => type === level)
                  .map(({ name }) => (
                    <option key={name} value={name} />
                  ))}
              </datalist>
            </Field>
          ))}
        </div>
        <Action submits label={text.add.osd} words={['cluster', 'add-osd', ...flags]} />
      </form>
      <Action label={text.add.mds} words={['cluster', 'add-mds']} />
      <Action label={text.add.rgw} words={['cluster', 'add-rgw']} />
    </Card>
  )
}
