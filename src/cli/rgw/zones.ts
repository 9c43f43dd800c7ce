// The commands `radosgw-admin metadata|zone|zonegroup|realm|period ...`, which describe the gateway as a whole.

import {
  metadataGet,
  metadataList,
  placementPools,
  placementTargets,
  zonegroupJson,
  zonegroupList,
  zoneJson,
  zoneList,
} from '../../rgw/mod.ts'
import { required } from '../common/declaration.ts'
import { adminCommand } from './command.ts'

const STORAGE_CLASS = { value: 'CLASS', help: 'an AWS storage class such as GLACIER, or a custom name' }

export const ZONE_COMMANDS = [
  adminCommand({
    name: 'metadata list',
    aliases: ['metadata ls'],
    summary: 'Lists the metadata sections, or the keys in one section.',
    arguments: { '[SECTION]': 'account, user, bucket or bucket.instance' },
    run: (store, { words }) => metadataList(store, words[0]),
  }),
  adminCommand({
    name: 'metadata get',
    summary: 'Shows a metadata record.',
    arguments: { 'METADATA-KEY': 'account:ID, user:UID, bucket:NAME or bucket.instance:NAME:ID' },
    run: (store, { words }) => metadataGet(store, words[0] as string),
  }),
  adminCommand({
    name: 'zone list',
    summary: 'Lists the zones. A cluster has exactly one.',
    run: async () => zoneList,
  }),
  adminCommand({
    name: 'zone get',
    summary: 'Shows the configuration and pools of the zone.',
    run: async (store) => zoneJson(store),
  }),
  adminCommand({
    name: 'zone placement list',
    summary: "Lists the zone's placement pools.",
    run: async (store) => placementPools(store),
  }),
  adminCommand({
    name: 'zonegroup list',
    summary: 'Lists the zonegroups. A cluster has exactly one.',
    run: async () => zonegroupList,
  }),
  adminCommand({
    name: 'zonegroup get',
    summary: 'Shows the zonegroup.',
    run: (store) => zonegroupJson(store),
  }),
  adminCommand({
    name: 'zonegroup placement list',
    summary: 'Lists the placement targets. A cluster has exactly one.',
    run: (store) => placementTargets(store),
  }),
  adminCommand({
    name: 'zone placement add',
    aliases: ['zone placement modify'],
    summary: 'Sets the pool in which a storage class stores new objects.',
    flags: {
      'storage-class': required(STORAGE_CLASS),
      'data-pool': required({ value: 'POOL', help: 'the pool name; the pool is created if it does not exist' }),
    },
    run: async (store, given) => {
      await store.classes.set(given.must('storage-class'), given.must('data-pool'))
      return zoneJson(store)
    },
  }),
  adminCommand({
    name: 'zonegroup placement add',
    summary: 'Adds a storage class.',
    flags: { 'storage-class': required(STORAGE_CLASS) },
    run: async (store, given) => {
      await store.classes.set(given.must('storage-class'))
      return placementTargets(store)
    },
  }),
  adminCommand({
    name: 'zone placement rm',
    aliases: ['zonegroup placement rm'],
    summary: 'Removes a storage class. Its existing objects stay in their pool.',
    flags: { 'storage-class': required(STORAGE_CLASS) },
    run: async (store, given) => {
      await store.classes.remove(given.must('storage-class'))
      return zoneJson(store)
    },
  }),
  adminCommand({
    name: 'realm list',
    summary: 'Lists the realms. The list is always empty.',
    run: async () => ({ default_info: '', realms: [] }),
  }),
  adminCommand({
    name: 'period list',
    summary: 'Lists the periods. The list is always empty.',
    run: async () => ({ periods: [] }),
  }),
]
