// Localisation. Each view keeps its texts in a texts.ts, and the type checker ensures that every text has a translation.
// Use these Chinese terms: monitor 监视器, quorum 仲裁, pool 存储池, placement group 归置组, replica 副本, shard 分片, peering 互联, backfill 回填, scrub 洗刷,
// bucket 存储桶, image 映像.
import { stored } from './stored.ts'

const preferred = navigator.languages.find((tag) => /^(en|zh)\b/.test(tag))
export const language = stored<'en' | 'zh'>('language', preferred?.startsWith('zh') ? 'zh' : 'en')

language.subscribe((now) => {
  document.documentElement.lang = now === 'zh' ? 'zh-Hans' : 'en'
})

/** Returns texts in the selected language. A component that reads one re-renders when the language changes. */
export function texts<T extends object>(english: T, chinese: NoInfer<T>): Readonly<T> {
  return new Proxy(english, { get: (_, key) => (language.value === 'zh' ? chinese : english)[key as keyof T] })
}

export const kitText = texts(
  {
    loading: 'Loading…',
    waiting: 'The cluster has not responded yet. A daemon may be down, or a placement group may be inactive.',
    stillRuns: 'The command is still running, and may be waiting for a daemon that is down. It continues if you leave this view.',
    retry: 'Retry',
    notPermitted: 'You do not have permission to see this.',
    close: 'Close',
    cancel: 'Cancel',
    copy: 'Copy',
    copied: 'Copied',
    done: 'Done',
    commands: 'Commands',
    showCommands: 'Show shell commands',
    needsAlias: 'Before you first use mc, run:',
    stepDone: (step: string) => `Done: ${step}`,
    stepFailed: (step: string, cause: string) => `Failed: ${step}: ${cause}`,
    stepNotDone: (step: string) => `Not done: ${step}`,
    nothing: 'Nothing here yet.',
    more: (count: number) => `Show more (${count} left)`,
    unreachable: 'The dashboard server is not responding. Check that the cluster is still running.',
    closeDetails: 'Close details',
    risks: {
      daemon: 'This can stop the service. Requests fail or wait while a daemon that they need is unavailable.',
      placement: 'This can stop the service. Data is unavailable if too few other OSDs can hold it.',
      pool: 'This can stop the service. Reads and writes fail or wait if the pool’s new name or settings do not suit its clients and disks.',
      data: 'This can stop the service. Clients and daemons that need this data may be unable to read it.',
      access: 'This can stop the service for every application that uses these credentials.',
    },
  },
  {
    loading: '加载中…',
    waiting: '集群尚未响应。可能有守护进程宕机，或有归置组处于非活动状态。',
    stillRuns: '仍在执行。如果所需的守护进程已宕机，它会一直等待。离开此处不会中止它。',
    retry: '重试',
    notPermitted: '你没有查看此内容的权限。',
    close: '关闭',
    cancel: '取消',
    copy: '复制',
    copied: '已复制',
    done: '已完成',
    commands: '命令',
    showCommands: '显示 shell 命令',
    needsAlias: '首次使用 mc 之前，请运行：',
    stepDone: (step) => `已完成：${step}`,
    stepFailed: (step, cause) => `失败：${step}：${cause}`,
    stepNotDone: (step) => `未执行：${step}`,
    nothing: '暂无内容。',
    more: (count) => `显示更多（还有 ${count} 项）`,
    unreachable: '仪表盘服务器没有响应。请检查集群是否仍在运行。',
    closeDetails: '关闭详情',
    risks: {
      daemon: '此操作可能中断服务。所需的守护进程不可用时，请求会失败或等待。',
      placement: '此操作可能中断服务。如果能存放数据的其他 OSD 太少，数据将不可用。',
      pool: '此操作可能中断服务。如果存储池的新名称或设置与客户端和磁盘不匹配，读写会失败或等待。',
      data: '此操作可能中断服务。需要这些数据的客户端和守护进程可能无法读取它们。',
      access: '此操作可能中断所有使用这些凭据的程序的服务。',
    },
  },
)
