// The view of users: those of the S3 gateway, and those with a key from the monitors.
import { latest } from '../../live/store.ts'
import { RadosUsers } from './rados.tsx'
import { S3Users } from './s3.tsx'

export const Users = () => (
  <>
    {latest.value?.daemons.some(({ kind }) => kind === 'rgw') && <S3Users />}
    <RadosUsers />
  </>
)
