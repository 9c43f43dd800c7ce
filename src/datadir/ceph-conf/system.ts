// ConfSystem: the files, names and DNS of the machine on which a ceph.conf is read.
import { lookup, resolveSrv } from 'node:dns/promises'
import { readFileSync } from 'node:fs'
import { homedir, hostname } from 'node:os'

export interface ConfSystem {
  /** @throws Error with Node's code. */
  readFile(path: string): Uint8Array
  hostname(): string
  home(): string
  /** Returns all IP addresses of a host name. */
  lookup(name: string): Promise<readonly string[]>
  /** Returns the SRV records of exactly this name. */
  resolveSrv(name: string): Promise<readonly { readonly name: string; readonly port: number; readonly priority: number }[]>
}

export const nodeSystem: ConfSystem = {
  readFile: (path) => readFileSync(path),
  hostname,
  home: homedir,
  lookup: async (name) => (await lookup(name, { all: true })).map(({ address }) => address),
  resolveSrv,
}
