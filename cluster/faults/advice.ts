// Names the faults on purpose that are in force, and what ends each. They outlive their daemons, so a start may fail by one that has been forgotten.

import { commandWord } from '../../src/env/node/mod.ts'
import { type Faults, faultTexts } from './injected.ts'
import type { Partition } from './partitions.ts'

interface FaultKeeper {
  readonly isInline: boolean
  faults(): Readonly<Record<string, Faults>>
  partitioned(): Partition
}

/** A line for each daemon with faults, and one for the partition. @param only the daemon whose faults are wanted. */
export function faultAdvice(dir: string, runner: FaultKeeper, only?: string): string[] {
  const isWanted = (name: string): boolean => name === (only ?? name)
  const cure = (words: string, call: string): string =>
    `${runner.isInline ? `cluster.${call}` : `'sepiola cluster ${words} --dir ${commandWord(dir)}'`} ends that`
  const lines = Object.entries(runner.faults()).flatMap(([name, faults]) =>
    isWanted(name) ? [`${name} still has ${faultTexts(faults).join(', ')}: ${cure(`inject ${name} clear`, `inject('${name}', {})`)}`] : [],
  )
  const groups = runner.partitioned()
  if (groups.flat().some(isWanted))
    lines.push(`the network is still partitioned (${groups.map((group) => group.join('+')).join(' | ')}): ${cure('heal', 'heal()')}`)
  return lines
}
