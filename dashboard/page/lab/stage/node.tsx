// StageNode: a monitor, OSD or client on the stage. An OSD has a slot for every PG, so that the replicas of one PG line up.
import type { LabFrame, LabNode } from '../../../../src/lab-contract/types.ts'
import { roleOf, roles, shortName } from '../appearance.ts'
import { text } from '../texts.ts'

/** Above these PG counts, a slot omits its phase, then its ID. */
const [WITH_PHASE_MAX, WITH_ID_MAX] = [6, 12]

function stateOf({ name, kind, process, state, osd }: LabNode, { operations }: LabFrame): string {
  const marks = osd ? [osd.up ? 'up' : 'down', osd.in ? 'in' : 'out'] : []
  if (process !== 'running') return [text.processes[process], ...marks].join(' · ')
  if (kind === 'client')
    return operations.some((one) => one.client === name && one.outcome === 'waiting') ? text.outcomes.waiting : text.idle
  return osd ? marks.join(' · ') : state
}

function Slots({ osd, frame: { pgs }, focus }: { osd: string; frame: LabFrame; focus: readonly string[] }) {
  const detail = pgs.length <= WITH_PHASE_MAX ? 'phase' : pgs.length <= WITH_ID_MAX ? 'id' : 'sign'
  return (
    // Screen readers get the same information from the table of phases.
    <span class="lab-slots" data-detail={detail} aria-hidden="true">
      {pgs.map(({ id, copies }) => {
        const copy = copies.find((one) => one.osd === osd)
        if (!copy) return <span key={id} />
        const { sign, tone } = roles[roleOf(copy)]
        return (
          <span key={id} class={`tone-${tone}`} title={`${id} ${copy.phase}`} data-focus={focus.includes(id)}>
            <b>{sign}</b>
            {detail !== 'sign' && id}
            {detail === 'phase' && <i>{copy.phase}</i>}
          </span>
        )
      })}
    </span>
  )
}

export function StageNode({ node, frame, isPressed, onPress }: { node: LabNode; frame: LabFrame; isPressed: boolean; onPress(): void }) {
  const { lesson } = frame
  const side = frame.partition.toSorted((a, b) => b.length - a.length).findIndex((group) => group.includes(node.name))
  const focus = (!lesson?.isTakenOver && lesson?.chapters[lesson.chapter]?.focus) || []
  return (
    <button
      type="button"
      class="lab-node"
      data-node={node.name}
      data-kind={node.kind}
      data-process={node.process}
      data-focus={focus.includes(node.name)}
      aria-pressed={isPressed}
      onClick={onPress}
    >
      <span>
        {node.state === 'leader' && <span aria-hidden="true">★ </span>}
        {shortName(node.name)} {node.epoch !== undefined && <small title={text.mapEpoch}>e{node.epoch}</small>}
      </span>
      <small>{stateOf(node, frame)}</small>
      {side >= 0 && (
        <b title={text.side} data-side={side}>
          {String.fromCharCode(65 + side)}
        </b>
      )}
      {node.kind === 'osd' && <Slots osd={node.name} frame={frame} focus={focus} />}
    </button>
  )
}
