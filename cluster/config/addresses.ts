// Checks the address at which other machines are to reach this one.
import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import { SepiolaError } from '../../src/base/mod.ts'
import { invalid } from './options.ts'

export const isLoopback = (host: string): boolean => host === 'localhost' || host === '::1' || /^(::ffff:)?127\.[\d.]+$/.test(host)
export const isAnyAddress = (host: string): boolean => isIP(host) !== 0 && /^[0.:]+$/.test(host)
export const isHostName = (name: string): boolean =>
  name.length <= 253 && isIP(name) === 0 && /^([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?\.)*[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name)

/** "it has 10.0.0.1, fd00::1" */
export function ownAddressesText(): string {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
  const outer = all.filter(({ internal, scopeid }) => !internal && !scopeid).map(({ address }) => address)
  return outer.length > 0 ? `it has ${outer.join(', ')}` : 'it has none but loopback'
}

/** What can be told without asking the system. @throws SepiolaError EINVAL. */
export function checkHostText(host: string): void {
  if (isAnyAddress(host))
    throw invalid(`other machines are told the host, and cannot call ${host}: name one address of this machine (${ownAddressesText()})`)
  const isNumbers = /^[\d.]+$/.test(host)
  if ((isIP(host) === 0 && (isNumbers || !isHostName(host.toLowerCase()))) || host.includes('%'))
    throw invalid(`'${host}' is no host: an address of this machine is wanted, or its name, without port and brackets`)
}

/** Whether daemons can listen there is found out with their ports. @throws SepiolaError EINVAL, ENOENT. */
export async function checkHost(host: string): Promise<void> {
  checkHostText(host)
  if (isIP(host) !== 0 || host === 'localhost') return
  const { lookup } = process.getBuiltinModule('node:dns/promises')
  const { address } = await lookup(host).catch((cause) => {
    throw new SepiolaError('ENOENT', `no address is known for the name ${host}: name one of this machine (${ownAddressesText()})`, {
      cause,
    })
  })
  if (isLoopback(address))
    throw invalid(`here the name ${host} stands for ${address}, which no other machine reaches: name an address (${ownAddressesText()})`)
}
