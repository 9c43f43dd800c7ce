// The users view: the users of the session's account and, for an administrator, all S3 users and Ceph users.

import { href, isServer, route, session } from '../kit/mod.ts'
import { latest } from '../live/store.ts'
import { RadosUsers } from '../manage/users/rados.tsx'
import { S3Users } from '../manage/users/s3.tsx'
import { chosenName } from './parts.tsx'
import { ServiceAccounts } from './service-accounts.tsx'
import { text } from './texts.ts'
import { AccountUsers } from './users.tsx'

export function Users() {
  if (session.value?.s3User) return <AccountUsers />
  const hasGateway = isServer() || latest.value?.daemons.some(({ kind }) => kind === 'rgw')
  const showsAll = !isServer() || route.value.params.has('uid')
  return (
    <>
      {hasGateway && <AccountUsers />}
      {hasGateway && !chosenName() && <ServiceAccounts title={text.ofRoot} user="" />}
      {hasGateway && showsAll && <S3Users />}
      {showsAll ? <RadosUsers /> : <a href={href('users', { uid: '' })}>{text.otherUsers}</a>}
    </>
  )
}
