// Service: the interface through which the clients of a sandbox read and write, such as a pool, a bucket or an image.
import type { Rados } from '../../../../../src/librados/mod.ts'

export interface Service {
  /** The pool that holds the data. The `split` action applies to it. */
  readonly pool: string
  readonly needsMds?: boolean
  /** Creates the pools and the initial contents. @param pgNum the number of PGs of `pool`. */
  create(admin: Rados, pgNum: number): Promise<void>
  open(client: Rados): Promise<ServiceClient>
}

export interface ServiceClient {
  read(name: string): Promise<string>
  write(name: string, value: string): Promise<unknown>
  /** Returns the PG of a name, if the name alone determines it. */
  pgOf?(name: string): string
}
