// Arena: the interface of the WebAssembly instance whose memory backs a large buffer (arenas.ts).

/** The exports of `assembly/piece-sums.ts`. */
export interface Arena {
  readonly memory: { readonly buffer: ArrayBuffer; grow(by: number): void }
  sums(from: number, count: number, to: number): void
  xxh64(from: number, length: number): bigint
  /** Only a slot has it (`assembly/slot.ts`). */
  readonly crc64?: (crc: bigint, from: number, length: number) => bigint
}
