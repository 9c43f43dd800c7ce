// Topologies: the location of each OSD, and invalid input.
import { expect, test } from 'vitest'
import { placeByTopology, type Topology } from '../../../../cluster/config/topology.ts'

test('racks and hosts give every OSD its place, and the rule its failure domain', () => {
  const placed = placeByTopology({
    failureDomain: 'rack',
    hosts: [
      { name: 'a1', rack: 'a', datacenter: 'east', osds: 2, mons: 1 },
      { name: 'b1', rack: 'b', datacenter: 'east', osds: 1, mons: 2, rgw: 1 },
      { name: 'c1', rack: 'c', osds: 0, mds: 1 },
    ],
  })
  expect(placed).toMatchObject({ chooseleafType: 3, domains: 2, mons: 3, mds: 1, rgw: 1 })
  expect(placed.osds.map((location) => Object.entries(location).flat().join(' '))).toEqual([
    'root default datacenter east rack a host a1',
    'root default datacenter east rack a host a1',
    'root default datacenter east rack b host b1',
  ])
  expect(placeByTopology({ hosts: [{ name: 'h', osds: 3 }] })).toMatchObject({ chooseleafType: 1, domains: 1, mons: undefined })
  expect(placeByTopology({ failureDomain: 'osd', hosts: [{ name: 'h', osds: 3 }] }).domains).toBe(3)
})

test.each<[string, unknown]>([
  ["must be an object with a 'hosts' list", []],
  ["needs a 'hosts' list", {}],
  ["has an unknown key 'racks'", { racks: [], hosts: [{ name: 'a', osds: 1 }] }],
  ["has an invalid failureDomain 'shelf'", { failureDomain: 'shelf', hosts: [{ name: 'a', osds: 1 }] }],
  ["has an invalid failureDomain 'root'", { failureDomain: 'root', hosts: [{ name: 'a', osds: 1 }] }],
  [
    "lists the host 'a' twice",
    {
      hosts: [
        { name: 'a', osds: 1 },
        { name: 'a', osds: 1 },
      ],
    },
  ],
  ["has a host with an unknown key 'drives'", { hosts: [{ name: 'a', drives: 1 }] }],
  ["invalid value for 'disks' of host 'a'", { hosts: [{ name: 'a', disks: 1 }] }],
  ['has an invalid value', { hosts: [{ name: 'a', osds: 1.5 }] }],
  ['has no OSDs', { hosts: [{ name: 'a', mons: 1 }] }],
  [
    "host 'b' has no rack",
    {
      failureDomain: 'rack',
      hosts: [
        { name: 'a', rack: 'r', osds: 1 },
        { name: 'b', osds: 1 },
      ],
    },
  ],
  ["invalid host name 'a b'", { hosts: [{ name: 'a b', osds: 1 }] }],
  [
    'for both a',
    {
      hosts: [
        { name: 'a', rack: 'x', osds: 1 },
        { name: 'x', osds: 1 },
      ],
    },
  ],
  [
    "places rack 'r' in both",
    {
      hosts: [
        { name: 'a', rack: 'r', room: 'one', osds: 1 },
        { name: 'b', rack: 'r', room: 'two', osds: 1 },
      ],
    },
  ],
])('refused: %s', (message, topology) => {
  expect(() => placeByTopology(topology as Topology)).toThrow(message)
})
