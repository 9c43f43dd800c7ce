// Validation of cluster shapes and actions from the dashboard or from a link. Each check throws a LabRefusal with the cause.
import { type LabAction, LabRefusal, type LabShape, labClients, labLimits, type TakenAction } from '../../../../src/lab-contract/types.ts'
import { nodeAt } from '../watch/scene.ts'
import type { Step } from '../watch/watcher.ts'
import { cutShort } from '../wire/values.ts'

export function checkOrRefuse(holds: unknown, en: string, zh: string): asserts holds {
  if (!holds) throw new LabRefusal(cutShort(en), cutShort(zh))
}

const counted = [
  ['mons', 'monitors', '监视器'],
  ['osds', 'OSDs', 'OSD '],
  ['pgs', 'PGs', 'PG '],
  ['size', 'replicas', '副本'],
] as const

export function checkShape(shape: LabShape): void {
  for (const [field, en, zh] of counted) {
    const [count, most] = [shape[field], labLimits[field]]
    checkOrRefuse(
      Number.isInteger(count) && count >= 1 && count <= most,
      `The laboratory supports 1 to ${most} ${en}.`,
      `${zh}数量须在 1 到 ${most} 之间。`,
    )
  }
  checkOrRefuse(
    shape.size <= shape.osds,
    `${shape.size} replicas require at least ${shape.size} OSDs.`,
    `${shape.size} 个副本至少需要 ${shape.size} 个 OSD。`,
  )
}

/** `shape` is the initial shape of the cluster, and `earlier` lists the preceding actions. */
export function checkAction(action: LabAction, at: Step, shape: LabShape, earlier: readonly TakenAction[]): void {
  const { actions, text } = labLimits
  checkOrRefuse(earlier.length < actions, `A run can have at most ${actions} actions.`, `一次运行最多 ${actions} 个操作。`)
  const times = 1 + earlier.filter((taken) => taken.action.kind === action.kind).length
  if (action.kind === 'add-osd') checkShape({ ...shape, osds: shape.osds + times })
  if (action.kind === 'split') checkShape({ ...shape, pgs: shape.pgs * 2 ** times })
  if (action.kind === 'partition') checkGroups(action.groups, at)
  if ('daemon' in action) checkDaemon(action.kind, action.daemon, at)
  if ('value' in action)
    checkOrRefuse(action.value.length <= text, `A value can have at most ${text} characters.`, `值最多 ${text} 个字符。`)
  if ('client' in action) {
    const isKnown = labClients.some((name) => name === action.client)
    checkOrRefuse(isKnown, `Only ${labClients.join(' and ')} can read and write.`, `只有 ${labClients.join(' 和 ')} 可以读写。`)
    checkOrRefuse(
      action.object && action.object.length <= text,
      `An object name must have 1 to ${text} characters.`,
      `对象名须为 1 到 ${text} 个字符。`,
    )
  }
}

function checkGroups(groups: readonly (readonly string[])[], at: Step): void {
  const names = groups.flat()
  for (const name of names) checkOrRefuse(nodeAt(at, name), `${name} does not exist.`, `${name} 不存在。`)
  checkOrRefuse(new Set(names).size === names.length, 'A node cannot be in two groups.', '同一节点不能属于两个组。')
  checkOrRefuse(groups.filter((group) => group.length > 0).length > 1, 'A partition needs at least two groups.', '分区至少需要两个组。')
}

function checkDaemon(kind: LabAction['kind'], name: string, at: Step): void {
  const node = nodeAt(at, name)
  checkOrRefuse(node && node.kind !== 'client', `Daemon ${name} does not exist.`, `没有名为 ${name} 的守护进程。`)
  if (kind === 'out' || kind === 'in') checkOrRefuse(node.kind === 'osd', `${name} is not an OSD.`, `${name} 不是 OSD。`)
  if (kind === 'kill') checkOrRefuse(node.process !== 'dead', `${name} has already been killed.`, `${name} 已经终止。`)
  if (kind === 'start') checkOrRefuse(node.process === 'dead', `${name} has already been started.`, `${name} 已经启动。`)
  if (kind === 'pause') checkOrRefuse(node.process === 'running', `${name} is not running.`, `${name} 未在运行。`)
  if (kind === 'resume') checkOrRefuse(node.process === 'paused', `${name} is not paused.`, `${name} 并未暂停。`)
}
