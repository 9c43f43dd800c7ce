// ceph.conf and ceph.client.admin.keyring, with which Ceph's own programs find the cluster. They follow from the layout and from
// client.admin's key, and are made anew at every start.
import { existsSync, readFileSync, statSync } from 'node:fs'
import { hostPort, Options, parseAddress, parseMonHosts, SepiolaError, textOf } from '../base/mod.ts'
import { cephKeyOf, formatKey, formatKeyring } from '../msg/mod.ts'
import { replaceFile, writeFileDurably } from './files.ts'
import { hasAdminKey, readKey } from './identity.ts'
import { type ClusterLayout, paths } from './layout.ts'

export interface CephAccess {
  /** The path of ceph.conf: for `-c`, `CEPH_CONF` or `conffile`. */
  readonly conf: string
  /** The path of client.admin's keyring, which that file names. */
  readonly keyring: string
  /** For programs that are given no files: the options `mon_host` and `key`. */
  readonly monHost: string
  readonly key: string
}

const BEGIN = '# Sepiola writes this part anew at every start.'
const END = '# Lines below this one are yours: they stay, and they win.'

export const speaksCeph = (layout: ClusterLayout): boolean => new Options(layout.options).get('ms_ceph_protocol')
const authMethodsOf = (layout: ClusterLayout): string => new Options(layout.options).get('auth_service_required')

/** What whoever starts the cluster may not expect of it, in a sentence each. */
export function cephNotes(layout: ClusterLayout): string[] {
  if (!speaksCeph(layout)) return []
  const named = [...layout.mons, ...layout.osds].find(({ host }) => host !== 'localhost' && !parseAddress(host)?.address)
  const isOpen = !layout.tls && authMethodsOf(layout).includes('none')
  return [
    ...(named ? [`Ceph's own clients cannot connect: they need the IP address of one host, which ${named.host} is not`] : []),
    ...(isOpen
      ? ["whoever reaches a monitor's or an OSD's port with one of Ceph's clients may do everything: auth_service_required has 'none'"]
      : []),
  ]
}

/** Without `v2:` clients would try messenger v1 first at port 6789. */
const monHostOf = ({ monHosts }: ClusterLayout): string =>
  parseMonHosts(monHosts)
    .map(({ host, port }) => `[v2:${hostPort({ host: host === 'localhost' ? '127.0.0.1' : host, port })}]`)
    .join(',')
const adminKey = (dir: string): Uint8Array => cephKeyOf(readKey(paths.keyring(dir), 'client.admin'))

/** @throws SepiolaError ENOENT where the protocol is turned off. */
export function cephAccess(dir: string, layout: ClusterLayout): CephAccess {
  if (!speaksCeph(layout)) throw new SepiolaError('ENOENT', "this cluster was started without Ceph's protocol")
  return { conf: paths.cephConf(dir), keyring: paths.cephKeyring(dir), monHost: monHostOf(layout), key: formatKey(adminKey(dir)) }
}

/** Ceph reads paths as lists with variables, and knows no way to escape either. */
export const cephTakesPath = (path: string): boolean => !/[\s,;=$#"\\[\]]/.test(path)

function confText(dir: string, layout: ClusterLayout, key: Uint8Array): string {
  return [
    BEGIN,
    '[global]',
    `fsid = ${layout.fsid}`,
    `mon host = ${monHostOf(layout)}`,
    ...['cluster', 'service', 'client'].map((side) => `auth ${side} required = ${authMethodsOf(layout)}`),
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
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true && /[^\s\0]/.test(userPart(textOf(readFileSync(path))))
}
function userPart(conf: string): string {
  const [from, to] = [conf.indexOf(BEGIN), conf.indexOf(END)]
  return from >= 0 && to > from ? conf.slice(0, from) + conf.slice(to + END.length + 1) : conf
}

export function writeCephFiles(dir: string, layout: ClusterLayout): void {
  if (!speaksCeph(layout) || !hasAdminKey(dir, layout)) return
  const key = adminKey(dir)
  replaceFile(paths.cephKeyring(dir), formatKeyring(new Map([['client.admin', { key, caps: {} }]])))
  const path = paths.cephConf(dir)
  const before = existsSync(path) ? textOf(readFileSync(path)) : ''
  const kept = userPart(before)
  const text = confText(dir, layout, key) + kept
  if (text === before) return
  if (kept === '') replaceFile(path, text)
  else writeFileDurably(path, text)
}
