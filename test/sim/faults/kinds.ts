// The table of fault kinds, by the names that plans use.

import type { Fault } from '../../../cluster/simulation/faults/context.ts'
import {
  clientCrash,
  crash,
  crashAfterAck,
  crashAll,
  crashInWrite,
  crashLoop,
  pause,
  restart,
} from '../../../cluster/simulation/faults/crashes.ts'
import {
  bitRot,
  failedSyncs,
  failingDisk,
  fullDisk,
  lateDisks,
  replaced,
  slowDisk,
  slowDisksAfterAck,
  unreadable,
} from '../../../cluster/simulation/faults/disks.ts'
import { island, oneWay, partition, resets, slowLinks, slowNetwork, swizzle } from '../../../cluster/simulation/faults/network.ts'
import { clocks } from './clocks.ts'
import { halfDone, succession } from './failovers.ts'
import { admin, crush, flags, temps } from './maps.ts'
import { monitorFaults } from './monitors.ts'
import { moved } from './moves.ts'
import { badRun, shortFile } from './sectors.ts'

/** One random stream chooses among all of these, so adding a kind here would change every seed. */
export const drawnTogether: Readonly<Record<string, Fault>> = {
  crash: crash(true),
  'kill -9': crash(false),
  crashInWrite,
  crashLoop,
  crashOsds: crashAll('osd'),
  crashMons: crashAll('mon'),
  crashEverything: crashAll(''),
  restart,
  pause,
  crashAfterAck,
  partition,
  island,
  oneWay,
  resets,
  slowNetwork,
  slowDisk,
  failingDisk,
  fullDisk,
  admin,
  clientCrash,
}

/** These damage the data of the OSD `cluster.rotten`. */
const ofRottenDisk: Readonly<Record<string, Fault>> = { bitRot, badRun, shortFile }
export const damagesData = (name: string): boolean => name in ofRottenDisk

/** Each of these has its own random stream, so adding a kind changes only the seeds that draw it. */
export const drawnSingly: Readonly<Record<string, Fault>> = {
  clocks,
  swizzle,
  slowLinks,
  ...monitorFaults,
  lateDisks,
  slowDisksAfterAck,
  succession,
  halfDone,
  moved,
  unreadable,
  replaced,
  crush,
  flags,
  temps,
  failedSyncs,
  ...ofRottenDisk,
}
