// The latency section: times a real read or write, with one lane for the client and one for each OSD.
import './times.css'
import { useEffect, useState } from 'preact/hooks'
import { type ObjectPosition, type Placement, PROBE_BYTES, PROBE_NAMESPACE, type Stage, type Timing } from '../../contract/follow.ts'
import { ApiError, formatBytes, formatDuration, Loaded, request, type Tone, useFetched } from '../kit/mod.ts'
import { isActive, osdName } from './placement.ts'
import { PathSection } from './section.tsx'
import { text } from './texts/times.ts'

/** The tone of the stages that are estimated as half of a round trip. */
const TRAVEL = 'info'
const tones: Readonly<Record<Stage['what'], Tone>> = {
  request: TRAVEL,
  queue: 'warn',
  read: 'ok',
  prepare: 'accent',
  forward: TRAVEL,
  commit: 'ok',
  ack: TRAVEL,
  reply: TRAVEL,
}

export function Times({ spot, placement }: { spot: ObjectPosition; placement: Placement }) {
  // A read changes nothing, so the first one runs automatically.
  const [wanted, want] = useState<{ kind: Timing['kind']; epoch: number }>({ kind: 'read', epoch: placement.epoch })
  const take = async (signal: AbortSignal): Promise<Timing> => {
    try {
      return await (await request(`follow/${wanted.kind}`, { ...spot }, { method: 'POST', signal })).json()
    } catch (error) {
      throw error instanceof ApiError && error.code === 'ETIMEDOUT' ? new Error(text.unanswered(placement.pg)) : error
    }
  }
  const timing = useFetched(take, [], wanted)
  const mayWorkNow = timing.error !== undefined && wanted.epoch !== placement.epoch && isActive(placement.state)
  useEffect(() => {
    if (mayWorkNow) want({ kind: 'read', epoch: placement.epoch })
  }, [mayWorkNow])
  return (
    <PathSection id="times" title={text.title} why={placement.erasure ? text.shardsWhy : text.why}>
      <div class="row">
        {(['read', 'write'] as const).map((kind) => (
          <button
            key={kind}
            type="button"
            aria-busy={timing.isLoading && wanted.kind === kind}
            onClick={() => want({ kind, epoch: placement.epoch })}
          >
            {text.take[kind]}
          </button>
        ))}
      </div>
      <small>{text.probe(formatBytes(PROBE_BYTES), PROBE_NAMESPACE)}</small>
      <Loaded from={timing}>{(taken) => <Lanes timing={taken} isOld={wanted.epoch !== placement.epoch} />}</Loaded>
    </PathSection>
  )
}

function Lanes({ timing: { kind, totalMs, stages, bytes, probe }, isOld }: { timing: Timing; isOld: boolean }) {
  const share = (ms: number): string => `${(100 * ms) / totalMs}%`
  return (
    <>
      <output>
        <b>{text.took[kind](formatDuration(totalMs))}</b> {probe && (probe.isRemoved ? text.removed : text.notRemoved)(probe.oid)}
        {bytes && (bytes.length > 0 ? <Bytes bytes={bytes} /> : text.noData)} {isOld && <small>{text.old}</small>}
      </output>
      {[...new Set(stages.map(({ osd }) => osd))].map((osd) => {
        const own = stages.filter((stage) => stage.osd === osd)
        return (
          <div key={osd ?? 'client'} class="follow-lane">
            <b>{osd === undefined ? text.client : osdName(osd)}</b>
            <div class="follow-track">
              {own.map(({ what, fromMs, ms }) => (
                <i key={what} class={`tone-${tones[what]}`} style={{ left: share(fromMs), width: share(ms) }} />
              ))}
            </div>
            <div class="row">
              {own.map(({ what, ms }) => (
                <small key={what} class={`tone-${tones[what]}`}>
                  {text.stages[what]} {tones[what] === TRAVEL && '≈ '}
                  {formatDuration(ms)}
                </small>
              ))}
            </div>
          </div>
        )
      })}
      <small>{stages.length > 0 ? text.clocks : text.noStages}</small>
    </>
  )
}

function Bytes({ bytes }: { bytes: readonly number[] }) {
  const [first, ...rest] = bytes.map((byte) => byte.toString(16).padStart(2, '0'))
  return (
    <>
      {text.found}{' '}
      <code>
        <mark>{first}</mark> {rest.join(' ')} “{String.fromCharCode(...bytes).replace(/[^ -~]/g, '·')}”
      </code>
    </>
  )
}
