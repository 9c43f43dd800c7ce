// Usage of the `sepiola backup` commands and their arguments.
import { fromUsages } from '../common/tool.ts'
import { type ScheduleCommand, scheduleDoes, scheduleUsages, scheduleWords } from './schedule-usage.ts'

const COMMON = '[--passphrase-file FILE] [--profile NAME] [--region REGION] [--ca FILE] [--virtual-hosted] [--requester-pays]'
const PART = '--bucket NAME [--key KEY | --prefix PREFIX] | --image IMAGE | --directory PATH | --file PATH | --pool NAME'
const commands = {
  create: [
    '[--new-repository]',
    'Backs up the whole running cluster. Stores only what has changed, and continues an interrupted backup. If the cluster has unreadable items, it names them, saves the rest, and exits with 3.',
  ],
  list: ['', 'Lists the backups, oldest first.'],
  contents: [`[--backup ID] [${PART}]`, 'Lists the objects, versions, files and images in a backup.'],
  extract: [
    `FOLDER [--backup ID] [${PART}]`,
    'Writes a backup, or one part of it, as plain files. The exit code is 3 if some items are missing.',
  ],
  verify: [
    '[--repair]',
    'Reads and checks every file, and names the damaged files and backups. The exit code is 1 if there is any damage.',
  ],
  restore: [
    `[--backup ID] [${PART} | --users | --damaged [--allow-older]] [--as NAME] [--dry-run]`,
    'Restores a backup, or one part of it, into a running cluster. Only --damaged overwrites anything. Run it again if it is interrupted. ' +
      'It continues past damage in the backup, names the items that it could not restore, and then exits with 3.',
  ],
  prune: [
    '[--keep-last N] [--keep-daily N] [--keep-weekly N] [--keep-monthly N] [--backup ID] [--dry-run]',
    'Removes the backups that no --keep rule keeps, and frees their space. Without rules, it keeps all backups.',
  ],
  status: ['', 'Shows the latest backup of this cluster to each target, its schedule, and any problems. It needs no passphrase.'],
} as const
export type BackupCommand = keyof typeof commands | ScheduleCommand

export const backupTool = fromUsages({
  name: 'backup',
  usages: {
    ...Object.fromEntries(
      Object.entries(commands).map(([name, [args]]) => [
        name,
        name === 'status' ? 'sepiola backup status' : `sepiola backup ${name} TARGET ${args && `${args} `}${COMMON}`,
      ]),
    ),
    ...scheduleUsages,
  },
  does: { ...Object.fromEntries(Object.entries(commands).map(([name, [, does]]) => [name, does])), ...scheduleDoes },
  aliases: { ls: 'list', 'schedule list': 'schedule ls' },
  words: {
    TARGET:
      'a folder, or http[s]://HOST[:PORT]/BUCKET[/FOLDER] with the key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY or in a profile',
    '--passphrase-file':
      'a file whose first line is the passphrase (default: SEPIOLA_BACKUP_PASSPHRASE, or SEPIOLA_BACKUP_PASSPHRASE_FILE)',
    '--profile': "the profile in AWS's config and credentials files (default: the key in the variables, or else AWS_PROFILE)",
    '--region': 'the region of an S3 target (default: AWS_REGION, unless the server asks for another)',
    '--ca': 'the CA certificate of an S3 target, in PEM format (default: AWS_CA_BUNDLE)',
    '--virtual-hosted': 'send the requests to BUCKET.HOST',
    '--requester-pays': 'accept the charges of a Requester Pays bucket',
    '--new-repository': 'create a repository even if the earlier backups of this cluster are missing from TARGET',
    '--repair': 'restore damaged records from their second copy, and remove damaged data, so that the next backup stores it again',
    '--backup': 'the backup to read (default: the latest; if clusters share TARGET, a part comes from the latest of this cluster)',
    'prune --backup': 'remove this backup',
    FOLDER: 'a new or empty folder',
    '--bucket': 'only this S3 bucket',
    '--key': 'only the versions of this key; a restore adds them to the bucket if it exists',
    '--prefix': 'the same for all keys that begin with this text',
    '--image': 'only this block image, given as POOL/[NAMESPACE/]IMAGE',
    '--directory': 'only this directory, given as /PATH or FILE-SYSTEM:/PATH',
    '--file': 'only this file, given in the same way',
    '--pool': 'only this pool, with its images',
    '--users': 'only the S3 users with their keys, groups, roles and policies, and the keys of clients',
    '--damaged': "replace the items that 'sepiola damage ls' lists, each from the latest backup that has its current state",
    '--allow-older': 'if no backup has the current state of a damaged item, replace the item with an earlier state',
    '--as': 'restore the part under this name; with --key or --prefix, the name of the bucket',
    '--dry-run': 'show what would be done, and change nothing',
    '--keep-last': 'keep the latest N backups',
    '--keep-daily': 'keep the latest backup of each of the last N days that have a backup (UTC)',
    '--keep-weekly': 'the same for weeks, which start on Monday',
    '--keep-monthly': 'the same for months',
    ...scheduleWords,
  },
  notes:
    'Backups are encrypted with a passphrase. Without the passphrase, nothing can be restored. Only create, restore, status and schedule need a cluster.',
})
