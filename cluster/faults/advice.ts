// Describes the injected faults that are still active, and how to clear each. Faults persist across restarts, so a forgotten fault can make
// a start fail.

import { SepiolaError } from '../../src/base/mod.ts'
import { commandWord } from '../../src/env/node/mod.ts'
import { type Faults, faultTexts } from './injected.ts'
import { type Cut, cutLinksOf, linkTexts, type Partition, separated } from './links.ts'

interface FaultKeeper {
  readonly isInline: boolean
  faults(): Readonly<Record<string, Faults>>
  partitioned(): Partition
  /** @internal */
  cuts?(): readonly Cut[]
}

/** Returns one line for each daemon with faults, one for the partition, and one for the cut links. @param only restricts the result to this daemon. */
export function faultAdvice(dir: string, runner: FaultKeeper, only?: string): string[] {
  const isWanted = (name: string): boolean => name === (only ?? name)
  const remedy = (words: string, call: string): string =>
    `to clear it, run ${runner.isInline ? `cluster.${call}` : `'sepiola cluster ${words} --dir ${commandWord(dir)}'`}`
  const lines = Object.entries(runner.faults()).flatMap(([name, faults]) =>
    isWanted(name)
      ? [
          `${name} still has an injected fault (${faultTexts(faults).join(', ')}): ${remedy(`inject ${name} clear`, `inject('${name}', {})`)}`,
        ]
      : [],
  )
  const partition = runner.partitioned().flat().some(isWanted) ? runner.partitioned() : []
  const cuts = (runner.cuts?.() ?? []).filter((cut) => cut.some(isWanted))
  return [...lines, ...linkTexts({ partition, cuts }).map((text) => `${text}: ${remedy('heal', 'heal()')}`)]
}

/**
 * A command that rewrites a daemon's store on the same disk calls this before it changes anything.
 * @throws SepiolaError EBUSY if an injected fault would keep the daemon from writing that store.
 */
export function assertDiskWritable(dir: string, runner: FaultKeeper, daemon: string): void {
  const { diskError, diskFull } = runner.faults()[daemon] ?? {}
  if (!diskError && !diskFull) return
  const [advice] = faultAdvice(dir, runner, daemon)
  throw new SepiolaError('EBUSY', `nothing was changed, because ${advice}`)
}

/** Returns the faults of each daemon or client that has any. A partition or a cut link is listed with each end that it affects. */
export function faultRows(runner: Omit<FaultKeeper, 'isInline'>): { id: string; faults: string[] }[] {
  const faults = runner.faults()
  const groups = runner.partitioned()
  const cuts = runner.cuts?.() ?? []
  return [...new Set([...Object.keys(faults), ...groups.flat(), ...cuts.flat()])].flatMap((id) => {
    const cutOff = groups.flat().filter((other) => separated(groups, [id], [other]))
    const links = cutLinksOf(cuts).flatMap(({ from, to, isOneWay }) => {
      if (from === id) return [`${isOneWay ? 'cannot send to' : 'cut off from'} ${to}`]
      return to === id ? [`${isOneWay ? 'cannot receive from' : 'cut off from'} ${from}`] : []
    })
    const texts = [...faultTexts(faults[id] ?? {}), ...(cutOff.length > 0 ? [`partitioned from ${cutOff.join('+')}`] : []), ...links]
    return texts.length > 0 ? [{ id, faults: texts }] : []
  })
}
