// The declaration of `sepiola bucket restore`. Unlike the other `bucket` commands, it is a client of the gateway, and does not open the store.
import { command } from '../../common/declaration.ts'
import { RESTORE_FLAGS } from './flags.ts'

export const RESTORE_COMMAND = command({
  name: 'bucket restore',
  summary: 'Restores a folder or bucket to its state at an earlier time, after a preview. The bucket needs versioning.',
  description: `Without --confirm, the command changes nothing. It lists what would return, change and disappear, and prints the command that does it.
A restore only adds versions and delete markers, so it can be undone. It skips the keys that were written after the preview.`,
  flags: RESTORE_FLAGS,
  notes: ['The exit code is 3 if a restore has left some keys alone. The output names each of them.'],
  run: async (call) => (await import('./run.ts')).runRestore(call.flags, call),
})
