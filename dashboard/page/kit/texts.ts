// The page's languages. Each view has its words in a texts.ts; the type checker sees to it that none lacks its translation.
import { stored } from './stored.ts'

const preferred = navigator.languages.find((tag) => /^(en|zh)\b/.test(tag))
export const language = stored<'en' | 'zh'>('language', preferred?.startsWith('zh') ? 'zh' : 'en')

language.subscribe((now) => {
  document.documentElement.lang = now === 'zh' ? 'zh-Hans' : 'en'
})

/** Each entry is that of the language chosen; a component that reads one is drawn anew when the language changes. */
export function texts<T extends object>(english: T, chinese: NoInfer<T>): Readonly<T> {
  return new Proxy(english, { get: (_, key) => (language.value === 'zh' ? chinese : english)[key as keyof T] })
}

export const kitText = texts(
  {
    loading: 'Loading…',
    waiting: 'The cluster does not answer yet. Is a daemon down, or a placement group inactive?',
    stillRuns: 'Still running. If it needs a daemon that is down, it waits for that. It goes on when you leave.',
    retry: 'Try again',
    close: 'Close',
    cancel: 'Cancel',
    copy: 'Copy',
    copied: 'Copied',
    done: 'Done',
    nothing: 'Nothing here yet.',
    more: (count: number) => `Show more (${count} left)`,
    unreachable: 'The dashboard’s server does not answer. Has the cluster been stopped?',
  },
  {
    loading: '加载中…',
    waiting: '集群尚未响应。是否有守护进程宕机，或有归置组处于非活动状态？',
    stillRuns: '仍在执行。如果所需的守护进程已宕机，它会一直等待。离开此处不会中止它。',
    retry: '重试',
    close: '关闭',
    cancel: '取消',
    copy: '复制',
    copied: '已复制',
    done: '已完成',
    nothing: '暂无内容。',
    more: (count) => `显示更多（还有 ${count} 项）`,
    unreachable: '仪表盘服务器没有响应。集群是否已停止？',
  },
)
