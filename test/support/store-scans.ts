// Shows whether the mount of a block store has scanned its object records.
import type { Env, Kv } from '../../src/env/mod.ts'
import { fromKeyBytes, ONODE_PREFIX } from '../../src/store/block/keys.ts'

/** Returns an environment whose KV stores have passed through `change`. */
export const withKv = (env: Env, change: (kv: Kv) => Partial<Kv>): Env => ({
  ...env,
  kv: { open: (...args) => env.kv.open(...args).then((kv) => Object.assign(kv, change(kv))) },
})

/** Returns an environment that notes whether all object records are read at once, which only a scan does. */
export function watched(env: Env): { env: Env; hasScanned: boolean } {
  const watch = { env, hasScanned: false }
  watch.env = withKv(env, (kv) => {
    const iterate = kv.iterate.bind(kv)
    return {
      iterate(range) {
        watch.hasScanned ||= range.limit === undefined && range.gte !== undefined && fromKeyBytes(range.gte) === ONODE_PREFIX
        return iterate(range)
      },
    }
  })
  return watch
}
