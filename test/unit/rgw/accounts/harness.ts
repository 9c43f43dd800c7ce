// Accounts, users and roles that are created directly in a fixture's store, and the keys that sign as them.
import type { Membership } from '../../../../src/rgw/access/accounts.ts'
import type { User } from '../../../../src/rgw/mod.ts'
import type { Fixture } from '../harness.ts'
import { policy, type Signer } from '../iam/harness.ts'

export const signerOf = ({ keys }: User): Signer => ({ accessKey: keys.at(-1)?.accessKey, secret: keys.at(-1)?.secretKey })

/** Creates a user whose IAM name is `name`. In an account, its uid is ACCOUNT-NAME. */
export async function addUser({ rgw }: Fixture, name: string, of: Membership & { accountRoot?: boolean } = {}): Promise<Signer> {
  return signerOf(await rgw.users.create({ uid: of.accountId ? `${of.accountId}-${name}` : name, displayName: name, ...of }))
}
/** @returns the account's root user. */
export async function addAccount(fixture: Fixture, id: string): Promise<Signer> {
  await fixture.rgw.store.accounts.create({ id, name: `name-${id}`, email: `${id}@example.org` })
  return addUser(fixture, 'root', { accountId: id, accountRoot: true })
}
export const inline = (...statements: object[]): { name: string; value: string }[] =>
  statements.length === 0 ? [] : [{ name: 'p', value: policy(...statements) }]
export const setPolicy = ({ rgw }: Fixture, uid: string, ...statements: object[]): Promise<User> =>
  rgw.users.update(uid, (user) => ({ ...user, policies: inline(...statements) }))
