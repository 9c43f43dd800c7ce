// A call of the Admin Operations API, its parameters, and the description of an operation.

import type { RgwRados } from '../../common/rados.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { ParsedRequest } from '../../http/request.ts'
import type { Caller } from '../../service/identities/caller.ts'

export const invalidArgument = (message: string): ServiceError => new ServiceError('InvalidArgument', message)

/** The query of a call. Each method throws ServiceError InvalidArgument for a value that it cannot accept. */
export class Parameters {
  readonly #values = new Map<string, string>()

  /** A name can repeat, as in `?subuser&subuser=reader`, but it cannot have two values. */
  constructor(query: ParsedRequest['query']) {
    for (const [name, value] of query) {
      const before = this.#values.get(name)
      if (before && value && before !== value) throw invalidArgument(`the parameter '${name}' has two different values`)
      this.#values.set(name, before || value)
    }
  }

  names(): string[] {
    return [...this.#values.keys()]
  }
  has(name: string): boolean {
    return this.#values.has(name)
  }
  /** Returns a value even if it is empty. */
  raw(name: string): string | undefined {
    return this.#values.get(name)
  }
  text(name: string): string | undefined {
    return this.#values.get(name) || undefined
  }
  must(name: string): string {
    const value = this.text(name)
    if (value === undefined) throw invalidArgument(`the parameter '${name}' is required`)
    return value
  }
  /** A name without a value is true. */
  flag(name: string): boolean | undefined {
    const value = this.#values.get(name)
    if (value === undefined) return undefined
    if (!/^(?:true|false|1|0|)$/i.test(value)) throw invalidArgument(`invalid value '${value}' for '${name}': expected true or false`)
    return !/^(?:false|0)$/i.test(value)
  }
  integer(name: string, min = Number.MIN_SAFE_INTEGER): number | undefined {
    const value = this.text(name)
    if (value === undefined) return undefined
    const number = Number(value)
    if (/^-?\d+$/.test(value) && Number.isSafeInteger(number) && number >= min) return number
    throw invalidArgument(`invalid value '${value}' for '${name}': expected an integer ${min < 0 ? '' : `from ${min} and `}below 2^53`)
  }
}

export interface AdminCall extends Caller {
  readonly monitors: Pick<RgwRados, 'fsid'>
  readonly params: Parameters
  /** The part of the path after the resource, such as `user` in /admin/metadata/user. */
  readonly section: string
  readonly body: string
  readonly signal: AbortSignal
}

export interface AdminOperation {
  /** The caller needs one of these capabilities. */
  readonly needs: readonly string[]
  /** The supported parameters, separated by spaces. Every other parameter is rejected. */
  readonly takes: string
  readonly takesBody?: true
  /** @returns the value to send as JSON, or undefined for an empty response. */
  run(call: AdminCall): Promise<unknown>
}
/** The operations of a resource, by method and by the parameter that selects them, as in `PUT key`. The first match applies. */
export type AdminOperations = Readonly<Record<string, AdminOperation>>

/** The maximum number of names on a page. */
const PAGE_MAX = 1000

/** Returns the page of sorted names that `marker` and `max-entries` select. `rest` holds the fields that Ceph sends with the names. */
export function pageOf(names: readonly string[], params: Parameters): { readonly page: string[]; readonly rest: object } {
  const later = after(names, params)
  const page = later.slice(0, Math.min(params.integer('max-entries', 1) ?? PAGE_MAX, PAGE_MAX))
  const truncated = page.length < later.length
  return { page, rest: { truncated, count: page.length, ...(truncated ? { marker: page.at(-1) } : {}) } }
}
/** Returns the names after `marker`, sorted. */
export const after = (names: readonly string[], params: Parameters): string[] =>
  names.filter((name) => name > (params.text('marker') ?? '')).sort()
