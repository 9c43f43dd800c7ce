// A client that sends its messages to the MDS's core directly, without the file system library.
import { expect } from 'vitest'
import { MdsOp, type MessageBody, type pb, ROOT_INO } from '../../../../proto/mod.ts'
import type { Message, Session } from '../../../../src/msg/mod.ts'
import type { MdsHarness } from '../../../support/mds-harness.ts'

export type Reply = MessageBody<'ClientReply'>

/** An obedient client, which releases immediately what the MDS revokes, unless it is set to be deaf. */
export class Client {
  readonly #mds: MdsHarness
  readonly #session: Session
  readonly #waiting = new Map<number, (reply: Reply) => void>()
  #tid = 0
  deaf = false
  lost = false
  readonly caps = new Map<number, { id: number; caps: number }>()
  readonly heard: Message[] = []
  readonly radosAddr: string

  constructor(mds: MdsHarness, name: string, caps?: string) {
    this.#mds = mds
    const port = mds.port(name)
    this.radosAddr = port.radosAddr
    const messenger = mds.messenger(
      name,
      {
        onMessage: (_session, message) => this.#receive(message),
        onReset: () => {
          this.lost = true
        },
      },
      caps,
    )
    const holder = mds.map.holder(1)
    this.#session = messenger.connect({
      addr: holder?.addr as { host: string; port: number; nonce: number },
      peerType: 'mds',
      policy: 'lossless',
    })
  }
  async open(body: object = {}): Promise<Client> {
    this.send('ClientSession', { op: 1, radosAddr: this.radosAddr, ...body })
    await this.#mds.until(() => this.heard.some((m) => m.type === 'ClientSession') || this.lost)
    return this
  }
  get answer(): MessageBody<'ClientSession'> | undefined {
    return this.heard.find((m) => m.type === 'ClientSession')?.body as MessageBody<'ClientSession'> | undefined
  }
  send(type: Parameters<Session['send']>[0], body: object): void {
    this.#session.send(type, body)
  }
  ask(request: pb.ClientRequest.$Properties): Promise<Reply> {
    const tid = ++this.#tid
    return new Promise((resolve) => {
      this.#waiting.set(tid, resolve)
      this.send('ClientRequest', { uid: 0, gid: 0, ...request, tid, oldestTid: Math.min(...this.#waiting.keys()) })
    })
  }
  async do(request: pb.ClientRequest.$Properties): Promise<Reply> {
    const reply = await this.ask(request)
    expect(reply.result).toBe(0)
    return reply
  }
  #learn(inode: pb.InodeStat.$Properties | null | undefined): void {
    if (inode?.cap) this.caps.set(inode.ino ?? 0, { id: inode.cap.capId ?? 0, caps: inode.cap.caps ?? 0 })
  }
  #receive(message: Message): void {
    this.heard.push(message)
    if (message.type === 'ClientReply') {
      const reply = message.body
      for (const inode of [reply.base, reply.target, reply.dir, reply.dir2, ...reply.trace.map((t) => t.inode)]) this.#learn(inode)
      this.#waiting.get(reply.tid)?.(reply)
      this.#waiting.delete(reply.tid)
    }
    if (message.type === 'ClientCaps' && message.body.op <= 1) {
      const { op, ino, capId, seq, caps } = message.body
      this.caps.set(ino, { id: capId, caps })
      if (op === 1 && !this.deaf) this.send('ClientCaps', { op: 3, ino, capId, seq, caps })
    }
  }
}

export const create = (c: Client, path: string, more: object = {}): Promise<Reply> =>
  c.do({ op: MdsOp.create, ino: ROOT_INO, path, mode: 0o644, flags: 2, ...more })
