// Daemons with their hosts and versions: `versions`, `node ls`, metadata of daemons.
import { describe, expect, it } from 'vitest'
import { MapDriver, threeOsds } from '../map-driver.ts'

const version = (text: string): object => ({ ceph_version: text })

describe('versions and metadata', () => {
  it('counts daemons by what they run, each kind and all', () => {
    const driver = new MapDriver()
    driver.boot(0, { metadata: version('sepiola version 1') })
    driver.boot(1, { metadata: version('sepiola version 1') })
    driver.boot(2, { metadata: version('sepiola version 2') })
    driver.run('osd create')
    driver.send('ServiceBeacon', { service: 'rgw', daemon: 'a', gid: 7, metadata: version('sepiola version 2') }, 'client.rgw.a')
    expect(driver.json('osd versions')).toEqual({ 'sepiola version 1': 2, 'sepiola version 2': 1 })
    const all = driver.json<Record<string, Record<string, number>>>('versions')
    expect(all).toMatchObject({ mgr: {}, mds: {}, osd: driver.json('osd versions'), rgw: { 'sepiola version 2': 1 } })
    // This monitor knows only its own metadata.
    expect(Object.values(all['mon'] ?? {}).sort()).toEqual([1, 2])
    expect(all['mon']).toHaveProperty('unknown', 2)
    expect(Object.values(all['overall'] ?? {}).reduce((sum, n) => sum + n, 0)).toBe(7)
    expect(driver.json('osd count-metadata ceph_version')).toEqual(driver.json('osd versions'))
  })
  it('hears of other monitors from them, and believes their last life', () => {
    const driver = new MapDriver()
    const { monmeta } = driver.services
    const tell = (name: string, sinceMs: number, hostname: string): void =>
      monmeta.importMemory(new TextEncoder().encode(JSON.stringify({ [name]: { sinceMs, metadata: { hostname } } })), driver.context)
    tell('b', 10, 'new')
    tell('b', 5, 'old')
    tell('a', Number.MAX_SAFE_INTEGER, 'liar')
    tell('zz', 1, 'stranger')
    expect(driver.json('mon metadata b')).toMatchObject({ name: 'b', hostname: 'new' })
    expect(driver.json('mon metadata')).toMatchObject([{ name: 'a', hostname: 'vm' }, { name: 'b' }, { name: 'c' }])
    expect(driver.run('mon metadata zz').rc).toBe(-2)
    // What it exports is what the next one learns.
    const other = new MapDriver()
    other.services.monmeta.importMemory(monmeta.exportMemory(), other.context)
    expect(other.json('mon metadata b')).toMatchObject({ hostname: 'new' })
  })
  it('lists nodes by daemon type', () => {
    const driver = threeOsds()
    driver.boot(3, { host: 'other' })
    expect(driver.json('node ls osd')).toEqual({ vm: [0, 1, 2], other: [3] })
    expect(driver.json('node ls')).toMatchObject({ mon: { vm: ['a'], unknown: ['b', 'c'] }, mds: {}, mgr: {} })
    expect(driver.run('node ls rgw').rc).toBe(-2)
  })
})
