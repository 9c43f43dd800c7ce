// NodePanel: the state of the selected node, and its actions.
import type { LabNode } from '../../../../src/lab-contract/types.ts'
import type { RunProps } from '../player.ts'
import { text } from '../texts.ts'

function DaemonButtons({ player, frame, node: { name, process, osd } }: RunProps & { node: LabNode }) {
  const button = (kind: keyof typeof text.actions) => (
    <button
      type="button"
      class={kind === 'kill' ? 'small danger' : 'small'}
      disabled={!frame.mayAct || (kind === 'pause' && process === 'dead')}
      onClick={() => player.act({ kind, daemon: name })}
    >
      {text.actions[kind]} <span class="unseen">{name}</span>
    </button>
  )
  return (
    <>
      {button(process === 'dead' ? 'start' : 'kill')}
      {button(process === 'paused' ? 'resume' : 'pause')}
      {osd && button(osd.in ? 'out' : 'in')}
    </>
  )
}

export function NodePanel({ player, frame }: RunProps) {
  const node = frame.nodes.find(({ name }) => name === player.chosen.value)
  if (!node) return null
  const { name, mon, epoch } = node
  const unreached = frame.cuts.flatMap(([from, to]) => (from === name ? [to] : []))
  const facts = [
    text.processes[node.process],
    node.state,
    epoch !== undefined && text.hasMap(epoch, frame.epoch),
    mon && text.monitor(mon.quorum.join(', ') || '–', mon.election, mon.committed),
    mon?.hasLease && text.hasLease,
    unreached.length > 0 && text.unreached(unreached.join(', ')),
  ]
  return (
    <section class="row lab-chosen" aria-label={name}>
      <b>{name}</b>
      {node.kind !== 'client' && frame.run.origin.kind !== 'sim' && <DaemonButtons player={player} frame={frame} node={node} />}
      <span class="muted">{facts.filter(Boolean).join(' · ')}</span>
    </section>
  )
}
