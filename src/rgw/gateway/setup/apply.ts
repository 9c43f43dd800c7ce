// Applies a setup file, or lists what applying it would change. An entry that fails does not stop the others or the gateway, because stored
// data must stay reachable.
import { storedBucketName } from '../../access/accounts.ts'
import { isStalled } from '../../common/errors.ts'
import type { RgwRados } from '../../common/rados.ts'
import { rootAccountOf } from '../../service/identities/root-account.ts'
import type { Store } from '../../service/store.ts'
import { ownerFor } from '../../storage/identities/requesters.ts'
import { obstacleToSetup } from '../initial-records.ts'
import { localS3 } from '../local-client.ts'
import { applyBucket, otherPublicBuckets } from './buckets.ts'
import { textsIn } from './document.ts'
import { loadSetupFile, type SetupFile } from './file.ts'
import { Grants } from './grants.ts'
import { IdentitySetup } from './identities.ts'
import { type Mode, type Outcome, type Run, the } from './run.ts'
import { withdrawPlaceholders } from './secrets.ts'
import { UserSetup } from './users.ts'

export interface SetupTarget {
  readonly store: Store
  readonly monitors: Pick<RgwRados, 'monCommand'>
  readonly rootKey: string
  /** The IDs of all webhooks, including those of the file. */
  readonly webhooks: readonly string[]
  /** The buckets that another setting makes public. */
  readonly publicBuckets: readonly string[]
}

/** @throws SepiolaError if the store cannot be read. */
export async function runSetup(target: SetupTarget, file: SetupFile, mode: Mode): Promise<Outcome> {
  const { store, monitors, rootKey, webhooks } = target
  const { setup } = file
  const { changes, problems, warnings }: Outcome = { changes: [], problems: [], warnings: [...file.warnings] }
  const obstacle = await obstacleToSetup(store)
  if (obstacle) return { changes, warnings, problems: [`the setup file has not been applied, because ${obstacle}`] }
  const grants = await Grants.read(store.context.pools, () =>
    warnings.push('the record of earlier setup files is damaged, so this start withdraws nothing that only they have listed'),
  )

  async function attempt(failure: () => string, action: () => Promise<void>): Promise<void> {
    await action().catch((error: Error) => {
      if (isStalled(error)) throw error
      problems.push(`${failure()}: ${error.message}`)
    })
  }
  const runFor = (kind: string, name: string): Run => ({
    ...{ store, mode, grants },
    async change(what, action) {
      const result = mode === 'apply' ? await action() : undefined
      changes.push(`${kind} ${name}: ${what}`)
      return result
    },
    warn: (what) => void warnings.push(`the ${kind} '${name}' ${what}`),
  })
  async function each<T extends { readonly name: string }>(kind: string, entries: T[], apply: (run: Run, entry: T) => Promise<void>) {
    for (const entry of entries)
      await attempt(
        () => `the ${kind} '${entry.name}' differs from the setup file (line ${file.lineOf(entry)})`,
        () => apply(runFor(kind, entry.name), entry),
      )
  }

  async function saveGrants(): Promise<void> {
    if (mode === 'apply')
      await attempt(
        () => 'cannot record what the setup file has declared',
        () => grants.save(),
      )
  }
  grants.announce(setup)
  await saveGrants()

  const { root, membership } = await rootAccountOf(store, rootKey)
  const identities = new IdentitySetup(store, membership)
  let texts: Set<string> | undefined
  const users = new UserSetup(identities, root, (text) => (texts ??= textsIn(file.path)).has(text))
  await each('policy', setup.policies, (run, policy) => identities.policy(run, policy))
  await each('group', setup.groups, (run, group) => identities.group(run, group))
  await each('user', setup.users, (run, user) => users.apply(run, user))
  await each('policy', setup.policies, (run, policy) => identities.removePolicy(run, policy))
  const owner = ownerFor(root, await store.requesters.ofUser(root))
  const { client, stop } = localS3(store, monitors, owner)
  await each('bucket', setup.buckets, (run, bucket) => applyBucket(run, { client, owner, webhooks }, bucket)).finally(stop)

  const failure = (): string => 'cannot compare the rest of the store with the setup file'
  await attempt(failure, () => users.warnAboutFormer(grants, setup, (name) => runFor('user', name)))
  await attempt(failure, () => identities.warnAboutFormer(grants, setup, runFor))
  await attempt(failure, async () => {
    for (const name of grants.formerEntries('bucket', setup.buckets))
      if (!(await store.buckets.find(storedBucketName(owner.tenant, name)))) grants.forget('bucket', name)
    const names = await otherPublicBuckets(store, owner, new Set([...setup.buckets.map(({ name }) => name), ...target.publicBuckets]))
    const remedy = "declare each with its access, or with 'anonymous: none'"
    if (names.length > 0)
      warnings.push(`the store is more open than the setup file says: the file lacks ${the('public bucket', names)}; ${remedy}`)
  })
  await saveGrants()
  return { changes, problems, warnings }
}

async function applyOrWithdraw(target: SetupTarget, path: string): Promise<string[]> {
  const { store, rootKey } = target
  let file: SetupFile
  try {
    file = loadSetupFile(path)
  } catch (error) {
    const { membership } = await rootAccountOf(store, rootKey)
    return [(error as Error).message, ...(await withdrawPlaceholders(store, membership, textsIn(path)))]
  }
  const { changes, problems, warnings } = await runSetup(target, file, 'apply')
  for (const change of changes) store.context.log.info({}, `setup file: ${change}`)
  return [...problems, ...warnings]
}

/** @returns the problems and warnings. @throws only while the cluster does not respond, so that the gateway's start tries again. */
export function applySetupFile(
  store: Store,
  monitors: SetupTarget['monitors'],
  rootKey: string,
  path: string,
  publicBuckets: readonly string[] = [],
): Promise<string[]> {
  const webhooks = store.events.webhooks.map(({ id }) => id)
  return applyOrWithdraw({ store, monitors, rootKey, webhooks, publicBuckets }, path).catch((error: Error) => {
    if (isStalled(error)) throw error
    return [error.message]
  })
}
