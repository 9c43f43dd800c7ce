// Finds the monitors of a ceph.conf. As in Ceph, the first of these sources applies: `mon host override`, `mon host`, `mon addr` in the
// [mon.ID] sections, and DNS SRV records.
import { hostPort, isAddress, isMissingPath, logUnless, processLog, SepiolaError, textOf } from '../../base/mod.ts'
import type { Endpoint } from '../../env/mod.ts'
import { type MonAddress, parseMonList } from './addresses.ts'
import type { ConfSettings } from './settings.ts'
import type { ConfSystem } from './system.ts'

const V2_PORT = 3300
const V1_PORT = 6789

export interface MonitorAddresses {
  /**
   * The IP addresses at which to try messenger v2. The ports that Ceph reserves for v1 come last, and only for a monitor without a v2
   * address, because a Sepiola monitor serves v2 there.
   */
  readonly monitors: Endpoint[]
  /** The addresses as written, for Sepiola's own protocol, which resolves a name at each connection and defaults to port 6789. */
  readonly monHosts: string[]
}

/** Returns the domains in which the system resolver looks for a short name. */
function searchDomains(system: ConfSystem): string[] {
  try {
    const lines = textOf(system.readFile('/etc/resolv.conf')).split('\n')
    const [, ...domains] = lines.findLast((line) => /^(search|domain)\s/.test(line))?.split(/\s+/) ?? []
    return domains.filter((domain) => domain !== '' && domain !== '.')
  } catch (error) {
    logUnless(error, processLog, 'cannot read /etc/resolv.conf', isMissingPath)
    return []
  }
}

/** `mon dns srv name` is SERVICE or SERVICE_DOMAIN. */
async function monitorsInDns(srvName: string, system: ConfSystem): Promise<MonAddress[][]> {
  const [service, ...domain] = srvName.split('_')
  const short = `_${service}._tcp`
  const names = domain.length > 0 ? [`${short}.${domain.join('_')}`] : [...searchDomains(system).map((one) => `${short}.${one}`), short]
  for (const name of names) {
    const records = await system
      .resolveSrv(name)
      .catch((error) => logUnless(error, processLog, `cannot look up ${name}`, 'ENOTFOUND', 'ENODATA') ?? [])
    if (records.length > 0)
      return records.toSorted((a, b) => a.priority - b.priority).map(({ name: host, port }) => [{ type: undefined, host, port }])
  }
  return []
}

async function listedMonitors(settings: ConfSettings, system: ConfSystem): Promise<MonAddress[][]> {
  const parse = (list: string): MonAddress[][] => {
    const parsed = parseMonList(list)
    if (!('invalid' in parsed)) return parsed
    throw settings.invalid(`invalid monitor address '${parsed.invalid}': expected HOST, HOST:PORT or [v2:HOST:PORT,v1:HOST:PORT]`)
  }
  const override = parse(settings.get('mon_host_override'))
  if (override.length > 0) return override
  if (settings.get('monmap') !== '')
    throw new SepiolaError('EOPNOTSUPP', `${settings.path}: the option 'monmap' is not supported; replace it with 'mon host = HOST, ...'`)
  // An empty `mon host` does not hide the value in a more general section.
  const hosts = settings.sections.map((_, i) => settings.get('mon_host', settings.sections.slice(i))).find((list) => list !== '')
  if (hosts !== undefined) return parse(hosts)
  const inSections = [...settings.file.sections.keys()]
    .filter((section) => section.startsWith('mon.') && section !== 'mon.')
    .flatMap((section) => parse(settings.get('mon_addr', [section, 'mon', 'global'])))
  const srvName = settings.get('mon_dns_srv_name')
  return inSections.length > 0 || srvName === '' ? inSections : monitorsInDns(srvName, system)
}

/** An address without a prefix is of messenger v1 if it has port 6789, and of both versions if it has no port. */
const isV2 = ({ type, port }: MonAddress): boolean => (type ? type === 'v2' : port !== undefined && port !== V1_PORT)

/** Resolves host names. A name that does not resolve is skipped, unless no address remains. @throws SepiolaError ENOENT. */
async function resolveMonitors(listed: readonly MonAddress[][], system: ConfSystem): Promise<MonitorAddresses> {
  const preferred: Endpoint[] = []
  const fallback: Endpoint[] = []
  for (const addresses of listed) {
    const hasV2 = addresses.some(isV2)
    for (const { host, port } of hasV2 ? addresses.filter(isV2) : addresses) {
      if (hasV2) preferred.push({ host, port: port ?? V2_PORT })
      else if ((port ?? V1_PORT) === V1_PORT) preferred.push({ host, port: V2_PORT })
      if (!hasV2) fallback.push({ host, port: port ?? V1_PORT })
    }
  }
  const endpoints = [...preferred, ...fallback]
  const names = [...new Set(endpoints.map(({ host }) => host))]
  const results = await Promise.allSettled(names.map(async (name) => (isAddress(name) ? [name] : system.lookup(name))))
  const monitors = endpoints.flatMap(({ host, port }) => {
    const result = results[names.indexOf(host)]
    return result?.status === 'fulfilled' ? result.value.map((address) => ({ host: address, port })) : []
  })
  if (monitors.length === 0) {
    const cause: unknown = results.find((result) => result.status === 'rejected')?.reason
    throw new SepiolaError('ENOENT', `cannot resolve the monitor names ${names.join(', ')}: check them and the DNS settings`, { cause })
  }
  const monHosts = listed
    .flat()
    .flatMap(({ type, host, port }) =>
      (port ? [port] : type === 'v2' ? [V2_PORT, V1_PORT] : [V1_PORT]).map((one) => hostPort({ host, port: one })),
    )
  return { monitors: [...new Map(monitors.map((one) => [hostPort(one), one])).values()], monHosts: [...new Set(monHosts)] }
}

/** @throws SepiolaError EINVAL, ENOENT or EOPNOTSUPP. */
export async function findMonitors(settings: ConfSettings, system: ConfSystem): Promise<MonitorAddresses> {
  const listed = await listedMonitors(settings, system)
  if (listed.length === 0) throw new SepiolaError('ENOENT', `${settings.path} does not list any monitors; add 'mon host = HOST:PORT, ...'`)
  return resolveMonitors(listed, system)
}
