// Validation of the address at which other machines will reach this machine.
import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import { isLoopback, SepiolaError } from '../../src/base/mod.ts'
import { isHostName } from '../../src/datadir/s3-names.ts'
import { invalid } from './options.ts'

export const isAnyAddress = (host: string): boolean => isIP(host) !== 0 && /^[0.:]+$/.test(host)

/** Lists this machine's addresses for an error message: "this machine has 10.0.0.1, fd00::1". */
export function ownAddressesText(): string {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
  const outer = all.filter(({ internal, scopeid }) => !internal && !scopeid).map(({ address }) => address)
  return outer.length > 0 ? `this machine has ${outer.join(', ')}` : 'this machine has only loopback addresses'
}

/** Checks the syntax of a host, without resolving it. @throws SepiolaError EINVAL. */
export function checkHostText(host: string): void {
  if (isAnyAddress(host))
    throw invalid(
      `cannot use ${host} as the host, because other machines cannot connect to it: choose a specific address (${ownAddressesText()})`,
    )
  const isNumbers = /^[\d.]+$/.test(host)
  if ((isIP(host) === 0 && (isNumbers || !isHostName(host.toLowerCase()))) || host.includes('%'))
    throw invalid(`invalid host '${host}': expected an IP address or host name of this machine, without a port or brackets`)
}

/** Checks and resolves a host. Whether daemons can listen on it is checked with their ports. @throws SepiolaError EINVAL, ENOENT. */
export async function checkHost(host: string): Promise<void> {
  checkHostText(host)
  if (isIP(host) !== 0 || host === 'localhost') return
  const { lookup } = process.getBuiltinModule('node:dns/promises')
  const { address } = await lookup(host).catch((cause) => {
    throw new SepiolaError('ENOENT', `cannot resolve the host name ${host}: use an IP address instead (${ownAddressesText()})`, {
      cause,
    })
  })
  if (isLoopback(address))
    throw invalid(
      `the host name ${host} resolves to ${address}, which other machines cannot reach: use an IP address instead (${ownAddressesText()})`,
    )
}
