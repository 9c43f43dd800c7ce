// Calls of the class `lock`, by two clients.
import { decode, EntityKind, encode, lockMethods } from '../../../../src/ceph/encoding/mod.ts'
import type { ClassGenerator, World } from '../types.ts'
import { boundedText, LONG_TEXT, ownFormat, withoutXattrValues } from './common.ts'

const [EXCLUSIVE, SHARED, EPHEMERAL] = [1, 2, 3]
const NAMES = ['a', 'é']
const HOUR_MS = 3_600_000

export const lock: ClassGenerator = {
  cls: 'lock',
  histories: 60,
  begin(random) {
    const rarely = <T>(odd: readonly T[], usual: readonly T[]): T => random.pick(random.chance(0.04) ? odd : usual)
    const types = random.pick([[EXCLUSIVE], [SHARED], [SHARED], [EXCLUSIVE, SHARED], [EPHEMERAL], [EXCLUSIVE, SHARED, EPHEMERAL]])
    // Ceph's reading methods must not meet an ephemeral lock that has expired.
    const mayRead = !types.includes(EPHEMERAL) || random.chance(0.6)
    const shortMs = mayRead && types.includes(EPHEMERAL) ? 0 : 1
    const name = (): string => rarely(['', 'n'.repeat(96)], ['a', 'a', 'a', 'é'])
    const cookie = (): string => random.pick(['c', 'c', 'c', 'b', ''])
    const holding = () => ({ name: name(), type: rarely([0, 4, EXCLUSIVE], types), cookie: cookie(), tag: rarely(['other'], ['']) })
    const inputs = {
      lock: () =>
        encode(lockMethods.lock, {
          ...holding(),
          description: random.chance(0.005) ? LONG_TEXT : random.pick(['', 'why']),
          durationMs: random.pick([0, 0, 0, HOUR_MS, HOUR_MS, shortMs]),
          flags: rarely([3, 4], [0, 0, 1, 1, 2]),
        }),
      unlock: () => encode(lockMethods.unlock, holding()),
      break_lock() {
        const [held, client, kind] = [holding(), random.below(2), rarely([EntityKind.osd], [EntityKind.client as number])]
        return ({ globalIds }: World) => encode(lockMethods.breakLock, { ...held, entity: { kind, number: globalIds[client] } })
      },
      set_cookie: () => encode(lockMethods.setCookie, { ...holding(), newCookie: cookie() }),
      get_info: () => encode(lockMethods.getInfo, holding()),
      list_locks: () => new Uint8Array(),
      assert_locked: () => encode(lockMethods.assertLocked, holding()),
    }
    const methods = Object.keys(inputs).filter((method) => mayRead || !['get_info', 'assert_locked'].includes(method))
    return {
      inputs,
      next: () => (random.chance(0.25) ? 'lock' : random.pick(methods)),
      probes: (mayRead ? NAMES : []).map((name) => ({ cls: 'lock', method: 'get_info', input: encode(lockMethods.getInfo, { name }) })),
      removes: types.includes(EPHEMERAL) ? ['lock', 'unlock', 'break_lock'] : [],
      settleMs: 4,
    }
  },
  output(method, bytes, { globalIds }) {
    if (method !== 'get_info') return bytes
    const { lockers, ...info } = decode(lockMethods.info, bytes)
    const shown = lockers.map(([{ entity, cookie }, { addr, expiresMs, description }]) => ({
      ...{ kind: entity.kind, client: globalIds.indexOf(entity.number), cookie, description },
      ...{ expires: expiresMs > 0, addr: [addr.kind, addr.host, addr.port] },
    }))
    return { ...info, lockers: shown }
  },
  stored: withoutXattrValues('lock.'),
  differences: [
    ownFormat('the attribute `lock.NAME`'),
    boundedText(['lock', 'set_cookie'], 'A cookie, tag or description of more than 1,024 characters, or a 257th locker,'),
    {
      methods: ['get_info', 'assert_locked'],
      difference: 'An ephemeral lock that has expired counts as released. Ceph fails with EIO',
      reason: 'Ceph tries to remove the object during the read, and with FAILOK that aborts its OSD',
    },
  ],
}
