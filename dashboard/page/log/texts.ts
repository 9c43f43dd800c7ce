// Texts of the log view. Log entries are not translated.
import { texts } from '../kit/mod.ts'

export const text = texts(
  {
    lines: 'Log entries',
    filter: 'Filter',
    least: 'Minimum level',
    levels: { debug: 'Debug', info: 'Info', sec: 'Security', warn: 'Warning', error: 'Error' },
    channel: 'Channel',
    channels: { all: 'All', cluster: 'Cluster', audit: 'Audit' },
    follow: 'Follow new entries',
    earlier: 'Show earlier entries',
    none: 'No entries match.',
  },
  {
    lines: '日志内容',
    filter: '筛选',
    least: '最低级别',
    levels: { debug: '调试', info: '信息', sec: '安全', warn: '警告', error: '错误' },
    channel: '通道',
    channels: { all: '全部', cluster: '集群', audit: '审计' },
    follow: '跟随最新日志',
    earlier: '显示更早的日志',
    none: '没有符合条件的日志。',
  },
)
