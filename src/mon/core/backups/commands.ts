// Completes the `backup` commands that a message quotes with the target and the flags that open it, so that they work when pasted.
import type { ScheduleSettings } from '../../../base/commands/backup-types.ts'
import { shellWord } from '../../../base/text/shell-word.ts'
import { SWITCH_SETTINGS } from './settings.ts'

const OF_REPOSITORY = ['passphrase-file', 'credentials-file', 'profile', 'region', 'ca', ...SWITCH_SETTINGS] as const

type Place = Pick<ScheduleSettings, 'target'> & { readonly [name in (typeof OF_REPOSITORY)[number]]?: string | undefined }

export function withRepositoryOf(settings: Place, message: string): string {
  const flags = OF_REPOSITORY.flatMap((name) => {
    const value = settings[name]
    if (value === undefined) return []
    return SWITCH_SETTINGS.includes(name) ? [`--${name}`] : [`--${name}`, value]
  })
  const words = [settings.target, ...flags].map(shellWord).join(' ')
  return message.replace(/('sepiola backup (?:create|list|verify|prune|restore))(?: TARGET)?(?='| --)/g, (_, start) => `${start} ${words}`)
}
