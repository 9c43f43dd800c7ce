// Event texts for actions and their outcomes.
import type { LabAction, LabOperation, LocalizedText } from '../../../../src/lab-contract/types.ts'

export function actionText(action: LabAction): LocalizedText {
  switch (action.kind) {
    case 'write':
      return {
        en: `${action.client} writes "${action.value}" to ${action.object}`,
        zh: `${action.client} 向 ${action.object} 写入“${action.value}”`,
      }
    case 'read':
      return { en: `${action.client} reads ${action.object}`, zh: `${action.client} 读取 ${action.object}` }
    case 'kill':
      return { en: `Kill ${action.daemon}`, zh: `终止 ${action.daemon}` }
    case 'start':
      return { en: `Start ${action.daemon}`, zh: `启动 ${action.daemon}` }
    case 'pause':
      return { en: `Pause ${action.daemon}`, zh: `暂停 ${action.daemon}` }
    case 'resume':
      return { en: `Resume ${action.daemon}`, zh: `恢复 ${action.daemon}` }
    case 'out':
    case 'in':
      return { en: `Mark ${action.daemon} ${action.kind}`, zh: `将 ${action.daemon} 标记为 ${action.kind}` }
    case 'partition': {
      const groups = action.groups.map((group) => group.join(' ')).join(' | ')
      return { en: `Partition: ${groups}`, zh: `网络分区：${groups}` }
    }
    case 'heal':
      return { en: 'Restore the network', zh: '恢复网络' }
    case 'add-osd':
      return { en: 'Add an OSD', zh: '添加一个 OSD' }
    case 'split':
      return { en: 'Double the number of PGs', zh: '将 PG 数量加倍' }
  }
}

export function outcomeText({ client, kind, object, value, error }: LabOperation): LocalizedText {
  if (error) return { en: `${client} gets ${error} for ${object}`, zh: `${client} 的操作失败（${object}）：${error}` }
  if (kind === 'command') return { en: `Done: ${object}`, zh: `已完成：${object}` }
  if (kind === 'read') return { en: `${client} read "${value}" from ${object}`, zh: `${client} 从 ${object} 读到“${value}”` }
  return {
    en: `${client} receives the acknowledgement for writing "${value}" to ${object}`,
    zh: `${client} 得到确认：“${value}”已安全写入 ${object}`,
  }
}
