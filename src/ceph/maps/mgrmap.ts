// Ceph's MgrMap, as far as clients need it.
import type { MapAddr } from '../../maps/mod.ts'
import { AddrKind, addr, addrs, bits64, bool, list, map, section, str, time, u32, u64 } from '../encoding/mod.ts'
import { canonical, encodeChecked } from './checked-encoding.ts'

/** Standbys and modules: read past, and never written. */
const ofManagers = section(4, 1, {})

export const mgrMapTable = section(12, 6, {
  epoch: u32,
  activeAddrs: addrs,
  activeId: u64,
  isAvailable: bool,
  activeName: str,
  standbys: map(u64, ofManagers),
  modules: list(str),
  services: map(str, str),
  availableModules: list(ofManagers),
  activeChange: time,
  alwaysOnModules: map(u32, list(str)),
  activeFeatures: bits64,
  lastFailureOsdEpoch: u32,
  clientAddrs: list(addrs),
  clientNames: list(str),
})

/** Clients take whichever map comes last, so its epoch need not count. To a manager without features they send commands as to any daemon. */
export const cephMgrMap = (name: string, at: MapAddr): Uint8Array =>
  encodeChecked('mgrmap', mgrMapTable, {
    epoch: 1,
    isAvailable: true,
    activeName: name,
    activeAddrs: [canonical(addr, { ...at, kind: AddrKind.v2 })],
  })
