// The lock that lets one restore at a time write to a cluster. A restore treats what another has begun as the remains of a crash, and
// removes it. The lock files are entries of the monitors' `config-key` store, because the repository may be read-only.
import { fromUtf8, utf8 } from '../base/mod.ts'
import { shellWord } from '../base/text/shell-word.ts'
import type { Env } from '../env/mod.ts'
import type { Rados } from '../librados/mod.ts'
import { type LockPlace, lockRepository, type RepositoryLock } from './repository/lock.ts'
import { configKey, configKeysUnder } from './status.ts'

const PREFIX = 'backup/'

/** @throws SepiolaError EBUSY. */
export function lockRestores(env: Env, rados: Rados): Promise<RepositoryLock> {
  const place: LockPlace = {
    location: 'the cluster',
    async list(folder) {
      const prefix = `${PREFIX}${folder}/`
      return (await configKeysUnder(rados, prefix)).map((key) => ({ name: key.slice(prefix.length) }))
    },
    read: async (path) => utf8(await configKey(rados, 'get', PREFIX + path)),
    write: async (path, data) => void (await configKey(rados, 'set', PREFIX + path, fromUtf8(data))),
    remove: async (path) => void (await configKey(rados, 'rm', PREFIX + path)),
    howToRemove: (path) => `run 'sepiola config-key rm ${shellWord(PREFIX + path)}'`,
  }
  return lockRepository(env, place, 'restore')
}
