// Interface between an OSD and its connection to the monitors.
import type { MessageBody, MessageName } from '../../../proto/mod.ts'

/** The parts of a MonClient that an OSD uses. */
export interface MonLink {
  subscribe(what: string, start: number, onetime?: boolean): void
  send<N extends MessageName>(type: N, body: MessageBody<N> | object, options?: { keep?: string }): void
  forget(slot: string): void
  doubt?(): void
  command?(args: Readonly<Record<string, unknown>> & { readonly prefix: string }): Promise<{ rc: number; outs: string; out: Uint8Array }>
  getVersion(what: string, options?: { signal?: AbortSignal; timeoutMs?: number }): Promise<{ version: number; oldest: number }>
}
