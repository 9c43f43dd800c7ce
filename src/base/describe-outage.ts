// The sentence for each cause of an outage, with the command that ends it.
import type { Cause, Outage } from './causes.ts'

/** A name that a shell would interpret is replaced by a placeholder, so that the command is safe to paste. */
const setPool = (name: string): string => `osd pool set ${/^[\w.][\w.-]*$/.test(name) ? name : 'POOL'}`
const run = (words: string): string => `run 'sepiola ${words}'`

const RAISE_LIMIT =
  "'sepiola health detail' names the full OSD or pool, and 'sepiola osd set-full-ratio' or 'sepiola osd pool set-quota' raises its limit"

/** A remedy always names a `sepiola` command. */
function partsOf(outage: Outage): readonly [problem: string, remedy?: string | undefined] {
  switch (outage.kind) {
    case 'paused':
      return ['the flag pause is set', run('osd unpause')]
    case 'no-osd':
      return ['the cluster has no OSD', run('cluster add-osd')]
    case 'first-osd-down':
      return ['the first OSD is down']
    case 'osd-down':
      return [`osd.${outage.osd} is down`]
    case 'osd-kept-down':
      return [`osd.${outage.osd} is down, and the flag noup keeps it down`, run('osd unset noup')]
    case 'osd-out':
      return [`osd.${outage.osd} is out`, run(`osd in ${outage.osd}`)]
    case 'osd-not-in-crush':
      return [`osd.${outage.osd} is not in the CRUSH map`, run(`osd crush set osd.${outage.osd} 1 root=default`)]
    case 'osd-weightless':
      return [`osd.${outage.osd} has the CRUSH weight 0`, run(`osd crush reweight osd.${outage.osd} 1`)]
    case 'osd-reweighted':
      return [`osd.${outage.osd} has been reweighted`, run(`osd reweight ${outage.osd} 1`)]
    case 'rule-selects-none':
      return [
        `the CRUSH rule of pool ${outage.pool} selects no OSD`,
        `${run(`${setPool(outage.pool)} crush_rule RULE`)} with another rule, or move the OSDs back with 'sepiola osd crush move'`,
      ]
    case 'too-few-osds':
      return [
        `pool ${outage.pool} needs ${outage.minSize} OSDs (min_size) but has ${outage.selected}`,
        `add OSDs, or ${run(`${setPool(outage.pool)} min_size ${outage.selected}`)}`,
      ]
    case 'key-removed':
      return [`the key ${outage.entity} has been removed`, run(outage.repair)]
    case 'caps-changed':
      return [`the capabilities of ${outage.entity} have been changed`, run(outage.repair)]
    case 'no-monitor':
      return ['no monitor responds']
    case 'gateway-blocklisted':
      return ['the gateway is on the blocklist', run('osd blocklist clear')]
    case 'gateway-failed':
      return [`the gateway cannot start: ${outage.message}`, outage.isFull ? RAISE_LIMIT : undefined]
    case 'daemon-failed':
      return [`${outage.daemon} ${outage.ended}`]
  }
}

export const describeOutage = (...outages: readonly Outage[]): string =>
  outages.flatMap((outage) => partsOf(outage).filter((part) => part !== undefined)).join('; ')

/** Whether the description of a cause tells the user to run a `sepiola` command. */
export function namesCommand(cause: Cause): boolean {
  if (cause.kind === 'stalled' || cause.kind === 'repair-advised') return true
  if ('causes' in cause && cause.causes.some(namesCommand)) return true
  // Only an outage has parts.
  return (partsOf(cause as Outage) as ReturnType<typeof partsOf> | undefined)?.[1] !== undefined
}
