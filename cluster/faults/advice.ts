// Describes the injected faults that are still active, and how to clear each. Faults persist across restarts, so a forgotten fault can make
// a start fail.

import { commandWord } from '../../src/env/node/mod.ts'
import { type Faults, faultTexts } from './injected.ts'
import { type Partition, separated } from './partitions.ts'

interface FaultKeeper {
  readonly isInline: boolean
  faults(): Readonly<Record<string, Faults>>
  partitioned(): Partition
}

/** Returns one line for each daemon with faults, and one for the partition. @param only restricts the result to this daemon. */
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
  const groups = runner.partitioned()
  if (groups.flat().some(isWanted))
    lines.push(`the network is still partitioned (${groups.map((group) => group.join('+')).join(' | ')}): ${remedy('heal', 'heal()')}`)
  return lines
}

/** Returns the faults of each daemon that has any, as the command line names them. A partition is listed with each daemon that it affects. */
export function faultRows(runner: FaultKeeper): { id: string; faults: string[] }[] {
  const [faults, groups] = [runner.faults(), runner.partitioned()]
  return [...new Set([...Object.keys(faults), ...groups.flat()])].flatMap((id) => {
    const cutOff = groups.flat().filter((other) => separated(groups, id, other))
    const texts = [...faultTexts(faults[id] ?? {}), ...(cutOff.length > 0 ? [`partitioned from ${cutOff.join('+')}`] : [])]
    return texts.length > 0 ? [{ id, faults: texts }] : []
  })
}
