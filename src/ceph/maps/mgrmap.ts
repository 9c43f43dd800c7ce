// The parts of Ceph's MgrMap that clients need.
import type { MapAddr } from '../../maps/mod.ts'
import { AddrKind, addr, addrs, bits64, bool, list, map, section, str, time, u32, u64 } from '../encoding/mod.ts'
import { canonical, encodeChecked } from './checked-encoding.ts'

/** Standbys and modules are skipped when read and are never written. */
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

/**
 * Clients use the last map that they receive, so the epoch can be constant. Because the manager has no features, clients send it commands
 * as they do to any other daemon.
 */
export const cephMgrMap = (name: string, at: MapAddr): Uint8Array =>
  encodeChecked('mgrmap', mgrMapTable, {
    epoch: 1,
    isAvailable: true,
    activeName: name,
    activeAddrs: [canonical(addr, { ...at, kind: AddrKind.v2 })],
  })
