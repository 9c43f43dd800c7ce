// `--conf FILE`: reads the cluster's address and credentials from a ceph.conf. It uses `mon host` and `keyring` or `key` from [global],
// [client] or the client's own section.
import { readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { parseConf, textOf } from '../../base/mod.ts'
import type { Globals } from './globals.ts'
import { UsageError } from './io.ts'

/** Merges the file into the global flags. The command line takes precedence. @throws UsageError. */
export function withConf(globals: Globals): Globals {
  const { conf, name } = globals
  if (conf === undefined) return globals
  let sections: Map<string, Map<string, string>>
  try {
    sections = parseConf(textOf(readFileSync(conf)))
  } catch (cause) {
    throw new UsageError(`cannot read --conf ${conf}: ${(cause as Error).message}`)
  }
  const option = (key: string): string | undefined =>
    [name, 'client', 'global'].map((section) => sections.get(section)?.get(key)).find((value) => value !== undefined && value !== '')
  // Ceph's address vector form is accepted too: [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0].
  const hosts = option('mon_host')
    ?.replaceAll(/\bv[12]:|\/\d+/g, '')
    .match(/\[[0-9a-fA-F]*:[0-9a-fA-F:.]+\](?::\d+)?|[^\s,;[\]]+/g)
  const mon = globals.mon ?? hosts?.join(',')
  if (mon === undefined) throw new UsageError(`--conf: ${conf} does not list any monitors; add 'mon host = HOST:PORT, ...'`)
  const keyring = option('keyring')
    ?.replaceAll('$cluster', 'ceph')
    .replaceAll('$name', () => name)
  return {
    ...globals,
    mon,
    key: globals.keyring === undefined ? option('key') : undefined,
    keyring: globals.keyring ?? (keyring === undefined ? undefined : resolve(dirname(conf), keyring)),
  }
}
