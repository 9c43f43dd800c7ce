// Events in words: the differences between two views of a process, of the map or of the network.
import type { LabCopy, LabEvent, LabNode, LocalizedText } from '../../../../src/lab-contract/types.ts'
import { areAlike, type MapView, type ProcessView } from './views.ts'

export type EventDraft = Omit<LabEvent, 'step' | 'timeMs'>

/** For what is all in Ceph's words. */
export const untranslated = (text: string): LocalizedText => ({ en: text, zh: text })

export function* processEvents(before: ProcessView | undefined, { node, copies }: ProcessView): Iterable<EventDraft> {
  const { name, process, state, mon } = node
  const was = before?.node.process ?? 'dead'
  if (process !== was) yield { kind: 'process', node: name, text: processText(node, was) }
  if (process === 'dead') return
  if (mon && state !== before?.node.state) yield { kind: 'election', node: name, text: roleText(name, state, mon.quorum) }
  if (node.kind === 'mds' && state && state !== before?.node.state)
    yield { kind: 'process', node: name, text: untranslated(`${name}: ${state}`) }
  const left = new Map(before?.copies.map((copy) => [nameOf(copy), copy]))
  for (const copy of copies) {
    const id = nameOf(copy)
    const old = left.get(id)
    left.delete(id)
    if (old && displayStateOf(old) === displayStateOf(copy)) continue
    const change = `${old ? `${displayStateOf(old)} → ` : ''}${displayStateOf(copy)}`
    yield { kind: 'phase', node: name, pg: copy.pg, text: { en: `${id} on ${name}: ${change}`, zh: `${name} 上的 ${id}：${change}` } }
  }
  for (const [id, { pg }] of left)
    yield { kind: 'phase', node: name, pg, text: { en: `${name} no longer has ${id}`, zh: `${name} 不再持有 ${id}` } }
}
const nameOf = ({ pg, shard }: LabCopy): string => (shard === undefined ? pg : `${pg}s${shard}`)
const displayStateOf = ({ phase, state }: LabCopy): string => (phase === 'active' ? state : phase)

function processText({ name, process }: LabNode, was: LabNode['process']): LocalizedText {
  if (process === 'dead') return { en: `${name} is gone`, zh: `${name} 已终止` }
  if (process === 'paused') return { en: `${name} stands still`, zh: `${name} 已暂停` }
  return was === 'paused' ? { en: `${name} goes on`, zh: `${name} 继续运行` } : { en: `${name} starts`, zh: `${name} 启动` }
}

function roleText(name: string, role: string, quorum: readonly string[]): LocalizedText {
  switch (role) {
    case 'leader':
      return { en: `${name} leads the quorum of ${quorum.join(', ')}`, zh: `${name} 成为领导者，法定人数成员为 ${quorum.join('、')}` }
    case 'peon':
      return { en: `${name} follows ${quorum[0]}`, zh: `${name} 跟随 ${quorum[0]}` }
    case 'electing':
      return { en: `${name} takes part in an election`, zh: `${name} 参加选举` }
    case 'probing':
      return { en: `${name} looks for other monitors`, zh: `${name} 正在寻找其他监视器` }
    default:
      return { en: `${name} copies another monitor's store`, zh: `${name} 正在从其他监视器同步数据` }
  }
}

export function mapEvent(before: MapView, map: MapView): EventDraft {
  const changes: LocalizedText[] = []
  for (const [name, osd] of map.osds) {
    const old = before.osds.get(name)
    const words = [osd.up !== old?.up && (osd.up ? 'up' : 'down'), osd.in !== old?.in && (osd.in ? 'in' : 'out')].filter(Boolean)
    if (words.length > 0) changes.push(untranslated(`${name} ${words.join('+')}`))
  }
  for (const { id, name, pgs } of map.pools) {
    if (before.pools.find((pool) => pool.id === id)?.pgs !== pgs) changes.push(untranslated(`${name} pg_num ${pgs}`))
  }
  const members = new Map(before.pgs.map((pg) => [pg.id, pg]))
  const moved = map.pgs.filter((pg) => !areAlike(members.get(pg.id) ?? pg, pg)).length
  if (moved > 0) changes.push({ en: `other members for ${moved} of ${map.pgs.length} PGs`, zh: `${moved} 个 PG 的成员有变` })
  if (changes.length === 0) changes.push({ en: 'all PGs keep their members', zh: '各 PG 的成员不变' })
  const en = `Map ${map.epoch}: ${changes.map((change) => change.en).join(', ')}`
  return { kind: 'map', text: { en, zh: `集群图 ${map.epoch}：${changes.map((change) => change.zh).join('，')}` } }
}

export function networkEvent({ size }: ReadonlySet<string>): EventDraft {
  if (size === 0) return { kind: 'network', text: { en: 'The network is whole again', zh: '网络已恢复' } }
  return {
    kind: 'network',
    text: { en: `The network is cut in ${size} ${size > 1 ? 'directions' : 'direction'}`, zh: `网络有 ${size} 个方向被切断` },
  }
}
