// The users view: S3 users and Ceph users.
import { latest } from '../../live/store.ts'
import { RadosUsers } from './rados.tsx'
import { S3Users } from './s3.tsx'

export const Users = () => (
  <>
    {latest.value?.daemons.some(({ kind }) => kind === 'rgw') && <S3Users />}
    <RadosUsers />
  </>
)
