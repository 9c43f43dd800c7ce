// Finds the users and roles whose requests are refused because a record that they depend on has been lost.
import { shellWord } from '../../../base/text/shell-word.ts'
import type { Requester } from '../../access/policies/policy.ts'
import { anonymous, type User } from '../../storage/identities/users.ts'
import type { Store } from '../store.ts'

export const lostKeyReason = ({ uid }: User, accessKey: string): string =>
  `the record of the access key ${accessKey} no longer exists; set the key again with 'sepiola key create --uid ${shellWord(uid)} --access-key ${shellWord(accessKey)} --secret-key SECRET'`

const lossesOf = ({ policies, boundary }: Requester): string[] => [...policies, boundary].flatMap((policy) => policy?.loss ?? [])

/** Returns each loss once, with its remedy. */
export async function refusedIdentities({ users, roles, accounts, requesters }: Store): Promise<string[]> {
  const found: string[] = []
  for (const uid of await users.ls()) {
    const user = await users.find(uid)
    if (!user) continue
    found.push(...lossesOf(await requesters.ofUser(user)))
    for (const { accessKey } of user.keys) if (!(await users.byAccessKey(accessKey))) found.push(lostKeyReason(user, accessKey))
  }
  for (const scope of ['', ...(await accounts.list()).map(({ id }) => id)])
    for (const role of await roles.list('/', scope)) found.push(...lossesOf(await requesters.ofRole(role, anonymous, '')))
  return [...new Set(found)]
}
