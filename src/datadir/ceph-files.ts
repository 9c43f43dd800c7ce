// The files ceph.conf and ceph.client.admin.keyring, with which Ceph's own tools find the cluster. They are generated from the layout and
// the client.admin key at every start.
import { existsSync, statSync } from 'node:fs'
import { hostPort, Options, parseAddress, parseMonHosts, SepiolaError, textOf } from '../base/mod.ts'
import { cephKeyOf, formatKey, formatKeyring } from '../msg/mod.ts'
import { inspect, readSmallFile } from './copies/small-files.ts'
import { replaceFile, writeFileDurably } from './files.ts'
import { hasAdminKey, readKey } from './identity.ts'
import { type ClusterLayout, paths } from './layout.ts'

/** The configuration with which Ceph's own tools and libraries connect to the cluster. */
export interface CephAccess {
  /** The path of ceph.conf, for `-c`, `CEPH_CONF` or `conffile`. */
  readonly conf: string
  /** The path of the client.admin keyring, to which ceph.conf refers. */
  readonly keyring: string
  /** The value of the `mon_host` option. Together with `key` it configures clients that read no files. */
  readonly monHost: string
  readonly key: string
}

const BEGIN = '# Sepiola rewrites this section at every start.'
const END = '# Add your settings below this line. They are kept, and they override the settings above.'
/** The lines that enclose Sepiola's section of ceph.conf: the current pair, and the pair that release 0.1.1 wrote. */
const MARKERS = [
  [BEGIN, END],
  ['# Sepiola writes this part anew at every start.', '# Lines below this one are yours: they stay, and they win.'],
] as const

export const speaksCeph = (layout: ClusterLayout): boolean => new Options(layout.options).get('ms_ceph_protocol')
const authMethodsOf = (layout: ClusterLayout): string => new Options(layout.options).get('auth_service_required')

/** Returns notices about access by Ceph's clients, one sentence each, to be shown at startup. */
export function cephNotes(layout: ClusterLayout): string[] {
  if (!speaksCeph(layout)) return []
  const named = [...layout.mons, ...layout.osds].find(({ host }) => host !== 'localhost' && !parseAddress(host)?.address)
  const isOpen = !layout.tls && authMethodsOf(layout).includes('none')
  return [
    ...(named ? [`Ceph's own clients cannot connect, because they need a specific IP address and ${named.host} is not one`] : []),
    ...(isOpen ? ["auth_service_required includes 'none', so any Ceph client that can reach a monitor or an OSD has full access"] : []),
  ]
}

/** Without `v2:`, clients would try messenger v1 first on port 6789. */
const monHostOf = ({ monHosts }: ClusterLayout): string =>
  parseMonHosts(monHosts)
    .map(({ host, port }) => `[v2:${hostPort({ host: host === 'localhost' ? '127.0.0.1' : host, port })}]`)
    .join(',')
const adminKey = (dir: string): Uint8Array => cephKeyOf(readKey(paths.keyring(dir), 'client.admin'))

/** @throws SepiolaError ENOENT if Ceph's protocol is disabled. */
export function cephAccess(dir: string, layout: ClusterLayout): CephAccess {
  if (!speaksCeph(layout))
    throw new SepiolaError(
      'ENOENT',
      "Ceph's protocol is disabled in this cluster: enable it with 'sepiola up --ceph-protocol', or set the option ms_ceph_protocol to true",
    )
  return { conf: paths.cephConf(dir), keyring: paths.cephKeyring(dir), monHost: monHostOf(layout), key: formatKey(adminKey(dir)) }
}

/** Whether a path can be used in ceph.conf. Ceph parses paths as lists with variables, and has no way to escape those characters. */
export const cephTakesPath = (path: string): boolean => !/[\s,;=$#"\\[\]]/.test(path)

function confText(dir: string, layout: ClusterLayout, key: Uint8Array): string {
  return [
    BEGIN,
    '[global]',
    `fsid = ${layout.fsid}`,
    `mon host = ${monHostOf(layout)}`,
    ...['cluster', 'service', 'client'].map((side) => `auth ${side} required = ${authMethodsOf(layout)}`),
    // Without this option, `rbd map` looks for addresses of messenger v1.
    'rbd default map options = "ms_mode=prefer-crc"',
    ...(cephTakesPath(dir)
      ? [`keyring = ${paths.cephKeyring(dir, '$name')}`]
      : ['[client.admin]', 'keyring = /dev/null', `key = ${formatKey(key)}`, '[global]']),
    END,
    '',
  ].join('\n')
}

/** Whether ceph.conf has lines that Sepiola did not write. */
export function hasUserSettings(dir: string): boolean {
  const path = paths.cephConf(dir)
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true && /[^\s\0]/.test(userPart(textOf(readSmallFile(path))))
}
function userPart(conf: string): string {
  return MARKERS.reduce((rest, [begin, end]) => {
    const [from, to] = [rest.indexOf(begin), rest.indexOf(end)]
    return from >= 0 && to > from ? rest.slice(0, from) + rest.slice(to + end.length + 1) : rest
  }, conf)
}

export function writeCephFiles(dir: string, layout: ClusterLayout): void {
  if (!speaksCeph(layout) || !hasAdminKey(dir, layout)) return
  const key = adminKey(dir)
  const keyring = formatKeyring(new Map([['client.admin', { key, caps: {} }]]))
  if (inspect(paths.cephKeyring(dir)).kind !== 'intact' || readSmallFile(paths.cephKeyring(dir)).toString() !== keyring)
    replaceFile(paths.cephKeyring(dir), keyring)
  const path = paths.cephConf(dir)
  const before = existsSync(path) ? textOf(readSmallFile(path)) : ''
  const kept = userPart(before)
  const text = confText(dir, layout, key) + kept
  if (text === before) return
  if (kept === '') replaceFile(path, text)
  else writeFileDurably(path, text)
}
