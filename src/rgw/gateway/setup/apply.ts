// Applies a setup file. An entry that fails does not stop the others or the gateway, because stored data must stay reachable.
import { isStalled } from '../../common/errors.ts'
import type { RgwRados } from '../../common/rados.ts'
import { rootAccountOf } from '../../service/identities/root-account.ts'
import type { Store } from '../../service/store.ts'
import { ownerFor } from '../../storage/identities/requesters.ts'
import { obstacleToSetup } from '../initial-records.ts'
import { localS3 } from '../local-client.ts'
import { applyBucket } from './buckets.ts'
import { readSetupFile, type Setup, textsIn } from './file.ts'
import { IdentitySetup } from './identities.ts'
import { withdrawPlaceholders } from './secrets.ts'

type Monitors = Pick<RgwRados, 'monCommand'>

async function apply(store: Store, monitors: Monitors, rootKey: string, path: string): Promise<string[]> {
  const problems: string[] = []
  async function each<T extends { readonly name: string }>(
    kind: string,
    entries: T[],
    applyOne: (entry: T) => Promise<void>,
  ): Promise<void> {
    for (const entry of entries) {
      await applyOne(entry).catch((error: Error) => {
        if (isStalled(error)) throw error
        problems.push(`the ${kind} '${entry.name}' differs from the setup file: ${error.message}`)
      })
    }
  }
  const { root, membership } = await rootAccountOf(store, rootKey)
  let setup: Setup
  try {
    setup = readSetupFile(path, problems)
  } catch (error) {
    return [(error as Error).message, ...(await withdrawPlaceholders(store, membership, textsIn(path)))]
  }
  const identities = new IdentitySetup(store, root, membership, (secret) => textsIn(path).has(secret), problems)
  await each('policy', setup.policies, (policy) => identities.policy(policy))
  await each('group', setup.groups, (group) => identities.group(group))
  await each('user', setup.users, (user) => identities.user(user))
  const owner = ownerFor(root, await store.requesters.ofUser(root))
  const local = localS3(store, monitors, owner)
  await each('bucket', setup.buckets, (bucket) => applyBucket(store, local.client, owner, bucket)).finally(local.stop)
  return problems
}

/** @returns the problems. @throws only while the cluster does not respond, so that the gateway's start tries again. */
export async function applySetupFile(store: Store, monitors: Monitors, rootKey: string, path: string): Promise<string[]> {
  try {
    const obstacle = await obstacleToSetup(store)
    if (obstacle) return [`the setup file has not been applied, because ${obstacle}`]
    return await apply(store, monitors, rootKey, path)
  } catch (error) {
    if (isStalled(error)) throw error
    return [(error as Error).message]
  }
}
