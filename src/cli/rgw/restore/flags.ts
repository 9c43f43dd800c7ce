// The flags of `sepiola bucket restore`.
import { type FlagValues, inGroup, required } from '../../common/declaration.ts'
import { DIR_FLAG } from '../../common/globals.ts'
import { REMOTE_FLAGS } from '../../common/remote-server.ts'
import { BUCKET } from '../flags.ts'

export const RESTORE_FLAGS = {
  bucket: required(BUCKET),
  at: required({ value: 'TIME', help: "the time, such as 2027-01-31T09:30:00+01:00 or '10m ago'; without a zone, it is in UTC" }),
  prefix: { value: 'PREFIX', help: 'only the keys with this prefix, such as photos/ (default: the whole bucket)' },
  object: { value: 'KEY', help: 'only this key' },
  list: { help: 'list the objects as they were at that time, instead of the preview' },
  confirm: { value: 'ID', help: 'carry out the preview with this ID; repeat the command to finish an interrupted restore' },
  'include-uncertain': { help: 'also restore the keys whose version of that time may be gone, from the versions that remain' },
  dir: { ...DIR_FLAG, help: "the server's folder or a data directory, whose root user acts (default: $SEPIOLA_DIR, or ./sepiola-data)" },
  format: { value: 'json', isGlobal: true, help: 'print JSON' },
  ...inGroup('With your own key, instead of --dir', {
    endpoint: { value: 'URL', help: "the S3 server; the key comes from AWS's variables or files" },
    ...REMOTE_FLAGS,
  }),
} as const

export type RestoreFlags = FlagValues<typeof RESTORE_FLAGS>
