// Changes to the S3 settings that all machines share, from a machine that has joined. The monitors hold the settings with a revision, which
// each such change raises. The first machine adopts a higher revision instead of overwriting it (announce.ts).
import { SepiolaError } from '../../src/base/mod.ts'
import { ownCredentials } from '../../src/datadir/identity.ts'
import { type JoinedLayout, readLayout, type S3Settings } from '../../src/datadir/layout.ts'
import type { ClusterOptions } from '../config/options.ts'
import { s3SettingsOf, sharedNames } from '../config/s3-settings.ts'
import { applicationFor, updateMembership } from './membership.ts'
import type { Session } from './session.ts'

/**
 * Applies the S3 options to the monitors' settings, and then to this machine. The caller must hold the directory lock.
 * @throws SepiolaError EOPNOTSUPP before `upgrade finalize`, EAGAIN if another machine changes the settings concurrently.
 */
export async function changeSharedS3(dir: string, asked: ClusterOptions, session: Session): Promise<void> {
  const layout = readLayout(dir) as JoinedLayout
  const application = applicationFor(dir, layout, ownCredentials(dir, layout).key)
  const update = async (more: object): Promise<S3Settings> => {
    const reply = await session.send({ prefix: 'machine update', name: layout.machine.name }, { ...application, ...more })
    return reply.charter.s3 as S3Settings
  }
  const before = await update({})
  const tls = asked.s3Tls === undefined ? before.tls : asked.s3Tls ? (before.tls ?? 'own') : undefined
  const changed = { ...s3SettingsOf(asked, before), tls, ...(asked.setup && { setupMachine: layout.machine.name }) }
  if (JSON.stringify(changed) === JSON.stringify(before)) return
  const settings = { ...changed, revision: (before.revision ?? 0) + 1 }
  const after = await update({ s3: { settings, names: sharedNames(changed) } })
  if (after.revision !== settings.revision)
    throw new SepiolaError(
      'EOPNOTSUPP',
      "cannot change the S3 settings on this machine, because the monitors run an earlier release; upgrade every machine, then run 'sepiola upgrade finalize'",
    )
  await updateMembership(dir, layout, {}, session)
}
