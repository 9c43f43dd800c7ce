// `ceph osd blocklist ...`: fences clients, hosts and networks, so that OSDs no longer serve them.
import { isAddress, parseNetwork, SepiolaError, stamp } from '../../../../base/mod.ts'
import { instanceString, isFenceable, isRange, parseInstance, rangeString } from '../../../../maps/mod.ts'
import { answer, committed, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../../common/service.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { floatArg, invalid, mapOf, text } from '../args.ts'

const EXPIRE_SECONDS = 3600
const ENTRIES_MAX = 10_000

function instanceArg(request: CommandRequest): string {
  const addr = text(request, 'addr')
  const instance = parseInstance(addr)
  if (!instance || !isAddress(instance.host)) throw invalid(`unable to parse address '${addr}': expected HOST:0/NONCE or an IP address`)
  if (!isFenceable(instance))
    throw invalid(`'${addr}' does not identify a client: give HOST:0/NONCE, or the IP address of a host without a port`)
  return instanceString(instance)
}
function rangeArg(request: CommandRequest): string {
  const addr = text(request, 'addr')
  if (!parseNetwork(addr)) throw invalid(`unable to parse range '${addr}': expected ADDRESS/BITS`)
  return rangeString(addr)
}

export function blocklistCommands(osdmap: OsdMapService): Command[] {
  const ls = (request: CommandRequest): CommandResult => {
    const entries = [...mapOf(osdmap).blocklist].map(([addr, untilMs]) => ({
      addr,
      ...(isRange(addr) && { range: addr }),
      until: stamp(untilMs),
    }))
    const result = answer(request, entries, () => entries.map(({ addr, until }) => `${addr} ${until}`).join('\n'))
    return { ...result, outs: `listed ${entries.length} entries` }
  }
  const add = (addr: string, request: CommandRequest, context: MonContext): CommandResult => {
    const seconds = textArg(request, 'expire') === undefined ? EXPIRE_SECONDS : floatArg(request, 'expire', { min: 0, max: 1e9 })
    if (mapOf(osdmap).blocklist.size >= ENTRIES_MAX)
      throw new SepiolaError('ENOSPC', `the blocklist is full (${ENTRIES_MAX} entries); remove entries with 'osd blocklist rm'`)
    // Shortening an entry is equivalent to removing it, so it is not allowed for a key that may only add entries.
    const earliestMs = request.may?.('osd blocklist rm') === false ? (osdmap.pending.blocklistedUntil(addr) ?? 0) : 0
    const untilMs = Math.max(earliestMs, context.nowMs + Math.round(seconds * 1000))
    osdmap.pending.setBlocklist(addr, untilMs)
    return committed(`blocklisting ${addr} until ${stamp(untilMs)} (${seconds} sec)`)
  }
  const rm = (addr: string): CommandResult => {
    if (!mapOf(osdmap).blocklist.has(addr)) return committed(`${addr} isn't blocklisted`)
    osdmap.pending.setBlocklist(addr, undefined)
    return committed(`un-blocklisting ${addr}`)
  }
  const clear = (): CommandResult => {
    for (const addr of mapOf(osdmap).blocklist.keys()) osdmap.pending.setBlocklist(addr, undefined)
    return committed(' removed all blocklist entries')
  }
  return [
    { prefix: 'osd blocklist ls', permission: 'r', args: [], description: 'show blocklisted clients', run: ls },
    {
      prefix: 'osd blocklist add',
      permission: 'rw',
      args: ['addr', 'expire?'],
      description: 'add <addr> to blocklist (optionally until <expire> seconds from now)',
      run: (request, context) => add(instanceArg(request), request, context),
    },
    {
      prefix: 'osd blocklist rm',
      permission: 'rw',
      args: ['addr'],
      description: 'remove <addr> from blocklist',
      run: (request) => rm(instanceArg(request)),
    },
    {
      prefix: 'osd blocklist range add',
      permission: 'rw',
      args: ['addr', 'expire?'],
      description: 'add the network <addr>/<bits> to blocklist (optionally until <expire> seconds from now)',
      run: (request, context) => add(rangeArg(request), request, context),
    },
    {
      prefix: 'osd blocklist range rm',
      permission: 'rw',
      args: ['addr'],
      description: 'remove the network <addr>/<bits> from blocklist',
      run: (request) => rm(rangeArg(request)),
    },
    { prefix: 'osd blocklist clear', permission: 'rw', args: [], description: 'clear all blocklisted clients', run: clear },
  ]
}
