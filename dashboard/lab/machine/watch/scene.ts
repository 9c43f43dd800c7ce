// Scene: the state of the cluster at one step, in the form that a frame uses.
import type { LabFrame, LabMessage, LabMessageDetail, LabNode, LabPg } from '../../../../src/lab-contract/types.ts'
import { fieldsOf } from '../wire/values.ts'
import { type Flight, flightsOf } from './traffic.ts'
import type { Step } from './watcher.ts'

export type Scene = Pick<
  LabFrame,
  'step' | 'timeMs' | 'nodes' | 'leader' | 'epoch' | 'pools' | 'pgs' | 'cuts' | 'messages' | 'events' | 'operations'
>

const KINDS: readonly LabNode['kind'][] = ['mon', 'osd', 'mds', 'client']

export function sceneOf(at: Step, showsRoutine: boolean): Scene {
  const { step, timeMs, map, operations } = at
  const nodes = at.processes
    .map(({ node }) => (node.kind === 'osd' ? { ...node, osd: map.osds.get(node.name) ?? { up: false, in: false } } : node))
    .sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind) || (a.name < b.name ? -1 : 1))
  const [leader] = nodes.filter(({ state }) => state === 'leader').sort((a, b) => (b.mon?.election ?? 0) - (a.mon?.election ?? 0))
  return {
    step,
    timeMs,
    nodes,
    leader: leader?.name,
    epoch: map.epoch,
    pools: map.pools,
    pgs: pgsOf(at),
    cuts: [...at.cuts].map((link) => link.split('>') as [string, string]),
    messages: flightsOf(showsRoutine ? at.all : at.notable).map((flight) => messageOf(at, flight)),
    events: at.events.items,
    operations,
  }
}

export const nodeAt = (at: Step, name: string | undefined): LabNode | undefined => at.processes.find(({ node }) => node.name === name)?.node

function pgsOf(at: Step): LabPg[] {
  const all = at.processes.flatMap(({ copies }) => copies)
  return at.map.pgs.map(({ id, up, acting, primary }) => {
    const copies = all.filter(({ pg }) => pg === id)
    const leading = copies.find(({ osd, isPrimary }) => isPrimary && osd === primary)
    const state = nodeAt(at, primary)?.process === 'running' ? (leading?.state ?? 'peering') : 'stale'
    return { id, up, acting, primary, state, copies }
  })
}

function messageOf(at: Step, flight: Flight): LabMessage {
  const { id, from, to, sent } = flight
  const { type, meaning, summary, bytes } = flight.message
  const { topic, isRoutine } = meaning
  const end = flight.end && flight.end.step <= at.step ? flight.end : undefined
  const fate = end?.fate ?? (at.cuts.has(`${from}>${to}`) || nodeAt(at, to)?.process === 'paused' ? 'held' : 'flying')
  return {
    id,
    from,
    to,
    type,
    topic,
    isRoutine,
    summary,
    bytes,
    fate,
    sentStep: sent.step,
    sentMs: sent.timeMs,
    endStep: end?.step,
    endMs: end?.timeMs,
  }
}

/** Returns undefined if the step does not list the message. */
export function detailOf(at: Step, id: number): LabMessageDetail | undefined {
  const flight = [...flightsOf(at.notable), ...flightsOf(at.all)].find((one) => one.id === id)
  return flight && { ...messageOf(at, flight), about: flight.message.meaning.about, fields: fieldsOf(flight.message.body) }
}
