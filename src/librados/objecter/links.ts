// The links between writes (`WriteLink`). A follower is sent beside its leader once, if their OSD can keep the order
// (src/osd/clients/leader.ts). Otherwise, and for every resend, it waits for the leader's reply. It fails if the leader fails.
import type { OSDMap } from '../../maps/mod.ts'
import type { WriteLink } from '../contract/write-link.ts'
import type { OsdPort, OsdSession } from '../ports/osds.ts'
import { RadosError } from '../types.ts'
import type { ObjectOp } from './pending.ts'

/** An OSD of an earlier release would ignore the link. */
const LINKS_FORMAT = 5

export const leaderFailed = (): RadosError => new RadosError('ECANCELED', 'the write that this write follows has failed')

export class Links {
  /** Whether linked writes can share a round trip and a sync. */
  arePipelined = false
  /** The pending operation of each link, or its result. */
  readonly #states = new WeakMap<WriteLink, ObjectOp | 'succeeded' | 'failed'>()

  useMap(map: OSDMap, port: Pick<OsdPort, 'hasLinks'>): void {
    this.arePipelined = port.hasLinks === true && map.format >= LINKS_FORMAT && map.osds.filter(({ exists }) => exists).length === 1
  }

  /** Registers a write before it is accepted. @throws RadosError ECANCELED if its leader has failed or was never submitted. */
  add(op: ObjectOp, link: WriteLink): void {
    const leader = link.leader ? (this.#states.get(link.leader) ?? 'failed') : 'succeeded'
    if (leader === 'failed') throw leaderFailed()
    if (leader !== 'succeeded') {
      op.leader = leader
      leader.followers ??= []
      leader.followers.push(op)
    }
    this.#states.set(link, op)
  }

  /** Whether a write may be sent on this session now. */
  maySend({ leader, attempt }: ObjectOp, session: OsdSession): boolean {
    return !leader || (this.arePipelined && attempt === 0 && leader.session === session)
  }

  /** Notes the end of a write. @returns its followers. */
  end(op: ObjectOp, link: WriteLink, hasSucceeded: boolean): readonly ObjectOp[] {
    const { followers = [] } = op
    this.#states.set(link, hasSucceeded ? 'succeeded' : 'failed')
    if (hasSucceeded) for (const follower of followers) follower.leader = undefined
    return followers
  }
}
