// The rights r, w and x, and the network clause, which monitor and manager capabilities share.
import { type NetworkRange, parseNetwork } from './network.ts'
import type { CapReader } from './words.ts'

export interface Rwx {
  readonly r: boolean
  readonly w: boolean
  readonly x: boolean
  /** True for "*", which also covers what no letter grants. */
  readonly all: boolean
}

export const rwx = (letters: string): Rwx => {
  const all = letters === '*'
  return { r: all || letters.includes('r'), w: all || letters.includes('w'), x: all || letters.includes('x'), all }
}
export const parseRwx = (reader: CapReader): Rwx => rwx(reader.key('*', 'all') ? '*' : (reader.match(/^[rwx]+$/) ?? reader.fail()))

/** Reads "network CIDR" if it comes next. */
export const parseNetworkClause = (reader: CapReader): NetworkRange | undefined =>
  reader.key('network') ? (parseNetwork(reader.value()) ?? reader.fail()) : undefined
