// Arena: the interface of the WebAssembly instance whose memory backs a large buffer (arenas.ts).

/** The exports of `assembly/piece-sums.ts`. */
export interface Arena {
  readonly memory: { readonly buffer: ArrayBuffer; grow(by: number): void }
  sums(from: number, count: number, to: number): void
  xxh64(from: number, length: number): bigint
}
