// Flags of the map and of single OSDs, reporters by failure domain, and exceptions to CRUSH that have become meaningless.
import { describe, expect, it } from 'vitest'
import { MapDriver, threeOsds } from '../map-driver.ts'

const EPERM = -1
const ENOENT = -2
const EINVAL = -22
interface Health {
  checks: Record<string, { summary: { message: string }; detail: { message: string }[] }>
}

describe('flags', () => {
  it('are set and unset by name', () => {
    const driver = threeOsds()
    for (const key of [
      'noup',
      'nodown',
      'noin',
      'noout',
      'nobackfill',
      'norecover',
      'norebalance',
      'noscrub',
      'nodeep-scrub',
      'nosnaptrim',
    ]) {
      expect(driver.run(`osd set ${key}`)).toMatchObject({ rc: 0, outs: `${key} is set` })
    }
    driver.run('osd pause')
    expect(driver.json<{ flags_set: string[] }>('osd dump').flags_set).toEqual(expect.arrayContaining(['pauserd', 'pausewr', 'noup']))
    expect(driver.json<Health>('health').checks['OSDMAP_FLAGS']?.summary.message).toContain('pauserd,pausewr,noup,nodown,noout,noin')
    driver.run('osd unset pausewr')
    expect(driver.map.hasFlag('pauserd')).toBe(true)
    expect(driver.map.hasFlag('pausewr')).toBe(false)
    driver.run('osd unpause')
    expect(driver.map.hasFlag('pauserd')).toBe(false)
    expect(driver.run('osd set frog').rc).toBe(EINVAL)
    expect(driver.run('osd set full').rc).toBe(EPERM)
    expect(driver.run('osd set full --yes-i-really-mean-it').rc).toBe(0)
  })
  it('nodown keeps an OSD up whatever is said of it, and it goes down once that is over', () => {
    const driver = threeOsds()
    driver.run('osd set nodown')
    driver.fail(2, 0)
    driver.fail(2, 1)
    driver.fail(2, 1, { immediate: true })
    expect(driver.map.isUp(2)).toBe(true)
    driver.run('osd unset nodown')
    driver.advance(1000)
    expect(driver.map.isUp(2)).toBe(false)
    driver.run('osd set noup')
    driver.boot(2, { nonce: 2 })
    expect(driver.map.isUp(2)).toBe(false)
    driver.run('osd unset noup')
    driver.boot(2, { nonce: 2 })
    expect(driver.map.isUp(2)).toBe(true)
  })
  it('noout and noin keep OSDs in and out', () => {
    const driver = threeOsds({ mon_osd_down_out_interval_ms: 3000, mon_osd_min_in_ratio: 0 })
    driver.run('osd set noout')
    driver.fail(2, 0, { immediate: true })
    driver.advance(5000)
    expect(driver.map.isIn(2)).toBe(true)
    driver.run('osd unset noout')
    driver.advance(1000)
    expect(driver.map.isIn(2)).toBe(false)
    driver.run('osd set noin')
    driver.boot(2, { nonce: 2 })
    expect([driver.map.isUp(2), driver.map.isIn(2)]).toEqual([true, false])
    driver.boot(7)
    expect([driver.map.isUp(7), driver.map.isIn(7)]).toEqual([true, false])
  })
  it('of single OSDs hold for them alone, and health names them', () => {
    const driver = threeOsds()
    expect(driver.run('osd add-nodown 0 osd.1')).toMatchObject({ rc: 0, outs: 'nodown is set on osd.0, osd.1' })
    driver.fail(0, 2, { immediate: true })
    expect(driver.map.isUp(0)).toBe(true)
    driver.fail(2, 0, { immediate: true })
    expect(driver.map.isUp(2)).toBe(false)
    driver.run('osd set-group noup,noout 1 2')
    driver.boot(2, { nonce: 3 })
    expect(driver.map.isUp(2)).toBe(false)
    const { checks } = driver.json<Health>('health detail')
    expect(checks['OSD_FLAGS']?.summary.message).toBe('3 OSDs or CRUSH {nodes, device-classes} have {NODOWN,NOUP,NOOUT} flags set')
    expect(checks['OSD_FLAGS']?.detail.map(({ message }) => message)).toEqual([
      'osd.0 has flags nodown',
      'osd.1 has flags noup,nodown,noout',
      'osd.2 has flags noup,noout',
    ])
    expect(driver.json<{ osds: { state: string[] }[] }>('osd dump').osds[1]?.state).toEqual(['exists', 'up', 'noup', 'nodown', 'noout'])
    driver.run('osd unset-group noup,noout 1 2')
    driver.run('osd rm-nodown all')
    expect(driver.json<Health>('health detail').checks['OSD_FLAGS']).toBeUndefined()
    expect(driver.run('osd add-noup 9').rc).toBe(ENOENT)
    expect(driver.run('osd set-group noscrub 1').rc).toBe(EINVAL)
  })
})

describe('reporters', () => {
  it('count by host where there are enough hosts, by OSD on a single one', () => {
    const single = threeOsds()
    single.fail(2, 0)
    expect(single.map.isUp(2)).toBe(true)
    single.fail(2, 1)
    expect(single.map.isUp(2)).toBe(false)

    const driver = new MapDriver()
    for (const osd of [0, 1, 2, 3, 4, 5]) driver.boot(osd, { host: `host${osd >> 1}` })
    driver.fail(5, 0)
    driver.fail(5, 1)
    expect(driver.map.isUp(5)).toBe(true)
    driver.fail(5, 2)
    expect(driver.map.isUp(5)).toBe(false)
    // Two hosts left that could report osd.4: its own and... two others still.
    driver.fail(4, 0)
    expect(driver.map.isUp(4)).toBe(true)
    driver.fail(4, 3)
    expect(driver.map.isUp(4)).toBe(false)
    // From now on there is one host beside that of osd.0: OSDs count.
    driver.fail(3, 0)
    expect(driver.map.isUp(3)).toBe(true)
  })
})

describe('exceptions to CRUSH', () => {
  const spread = (): MapDriver => {
    const driver = new MapDriver()
    for (const osd of [0, 1, 2, 3, 4, 5, 6, 7]) driver.boot(osd, { host: `host${osd >> 1}` })
    driver.run('osd crush rule create-replicated by-host default host')
    driver.run('osd pool create data 8 8 replicated by-host')
    return driver
  }
  const pg = { pool: 1, seed: 0 }
  const hostOf = (osd: number): number => osd >> 1

  it('that break the failure domain, or change nothing, do not stay', () => {
    const driver = spread()
    const { up } = driver.map.pgToUpActing(pg)
    const [first, second, third] = up as [number, number, number]
    const twin = first ^ 1
    const spare = [0, 1, 2, 3, 4, 5, 6, 7].find((id) => !up.some((osd) => hostOf(osd) === hostOf(id))) as number
    driver.run(`osd pg-upmap-items 1.0 ${second} ${twin}`)
    expect(driver.map.pgUpmapItems.size).toBe(0)
    driver.run(`osd pg-upmap 1.0 ${first} ${twin} ${third}`)
    driver.run(`osd pg-upmap 1.0 ${up.join(' ')}`)
    expect(driver.map.pgUpmap.size).toBe(0)
    expect(driver.map.pgToUpActing(pg).up).toEqual(up)
    driver.run(`osd pg-upmap-items 1.0 ${first} ${twin} ${second} ${spare}`)
    expect(driver.map.pgToUpActing(pg).up).toEqual([twin, spare, third])
    expect(driver.run('osd pg-upmap-items 1.0 1 99').rc).toBe(ENOENT)
    // A move onto an OSD that is out is dropped. The other move stays.
    driver.run(`osd out ${spare}`)
    const left = driver.map.pgUpmapItems.values().next().value
    expect(left ?? []).not.toContainEqual([second, spare])
    driver.run('osd pool rm data data --yes-i-really-really-mean-it')
    expect(driver.map.pgUpmapItems.size).toBe(0)
  })
  it('go with a change of the rule that they no longer fit, and with OSDs that are removed', () => {
    const driver = spread()
    driver.run('osd pool create flat 8 8 replicated replicated_rule')
    const flat = { pool: 2, seed: 0 }
    const { up } = driver.map.pgToUpActing(flat)
    const [first, second, third] = up as [number, number, number]
    const twin = first ^ 1
    const same = up.includes(twin) ? undefined : twin
    if (same !== undefined) {
      driver.run(`osd pg-upmap 2.0 ${first} ${same} ${hostOf(second) === hostOf(first) ? third : second}`)
      expect(driver.map.pgUpmap.size).toBe(1)
      driver.run('osd pool set flat crush_rule by-host')
      expect(driver.map.pgUpmap.size).toBe(0)
    }
    const now = driver.map.pgToUpActing(pg).up
    const spare = [0, 1, 2, 3, 4, 5, 6, 7].find((id) => !now.some((osd) => hostOf(osd) === hostOf(id))) as number
    driver.run(`osd pg-upmap-items 1.0 ${now[0]} ${spare}`)
    expect(driver.map.pgUpmapItems.size).toBe(1)
    driver.fail(spare, now[0] as number, { immediate: true })
    expect(driver.map.pgUpmapItems.size).toBe(1)
    driver.run(`osd purge ${spare} --yes-i-really-mean-it`)
    expect(driver.map.pgUpmapItems.size).toBe(0)
  })
  it('primary_temp makes a member primary, and goes when it is down or primary anyway', () => {
    const driver = spread()
    const { up } = driver.map.pgToUpActing(pg)
    const [first, second] = up as [number, number]
    driver.run(`osd primary-temp 1.0 ${second}`)
    expect(driver.map.pgToUpActing(pg)).toMatchObject({ up, acting: up, upPrimary: first, actingPrimary: second })
    driver.run('osd primary-temp 1.0 -1')
    expect(driver.map.pgToUpActing(pg).actingPrimary).toBe(first)
    driver.run(`osd primary-temp 1.0 ${first}`)
    expect(driver.map.primaryTemp.size).toBe(0)
    driver.run(`osd primary-temp 1.0 ${second}`)
    driver.fail(second, first, { immediate: true })
    expect(driver.map.primaryTemp.size).toBe(0)
    const outside = [0, 1, 2, 3, 4, 5, 6, 7].find((id) => !up.includes(id)) as number
    driver.run(`osd primary-temp 1.0 ${outside}`)
    expect(driver.map.primaryTemp.size).toBe(0)
    expect(driver.run('osd primary-temp 1.0 99').rc).toBe(ENOENT)
    expect(driver.run('osd primary-temp 1.0 frog').rc).toBe(EINVAL)
  })
})
