// Adding and removing OSDs: when it is safe to stop, destroy and purge them, and how much data moves.
import { describe, expect, it } from 'vitest'
import { MapDriver, threeOsds } from '../map-driver.ts'

const EAGAIN = -11
const EBUSY = -16
const ENOENT = -2

function withPool(driver = threeOsds()): MapDriver {
  driver.run('osd pool create data 8')
  driver.report()
  return driver
}

describe('ok-to-stop', () => {
  it('counts what would be left of each PG', () => {
    const driver = withPool()
    expect(driver.run('osd ok-to-stop 1').rc).toBe(0)
    expect(driver.json('osd ok-to-stop 1')).toMatchObject({ ok_to_stop: true, osds: [1], num_ok_pgs: 8, num_not_ok_pgs: 0 })
    expect(driver.run('osd ok-to-stop 1 2').rc).toBe(EBUSY)
    expect(driver.json('osd ok-to-stop 1 2')).toMatchObject({ ok_to_stop: false, num_not_ok_pgs: 8 })
    driver.fail(0, 1, { immediate: true })
    driver.report()
    expect(driver.run('osd ok-to-stop 1')).toMatchObject({ rc: EBUSY })
    expect(driver.run('osd ok-to-stop 9').rc).toBe(ENOENT)
  })
  it('answers EAGAIN until every PG has reported, as Ceph does', () => {
    const driver = threeOsds()
    driver.run('osd pool create data 8')
    expect(driver.run('osd ok-to-stop 1')).toMatchObject({ rc: EAGAIN, outs: expect.stringContaining('8 pgs have unknown state') })
    expect(driver.json('osd ok-to-stop 1')).toMatchObject({ ok_to_stop: false, unknown_pgs: { length: 8 } })
    driver.report()
    expect(driver.run('osd ok-to-stop 1').rc).toBe(0)
  })
})

describe('safe-to-destroy', () => {
  it('waits until nothing is mapped to the OSD and all that is elsewhere is whole', () => {
    const driver = threeOsds()
    driver.boot(3)
    driver.run('osd pool create data 8')
    expect(driver.run('osd safe-to-destroy 3').rc).toBe(EAGAIN)
    driver.report()
    expect(driver.run('osd safe-to-destroy 3')).toMatchObject({ rc: EBUSY })
    driver.run('osd out 3')
    driver.report(() => ['active', 'recovering'])
    expect(driver.run('osd safe-to-destroy 3').outs).toContain('still needed')
    driver.report()
    expect(driver.run('osd safe-to-destroy 3').text).toBe('OSD(s) 3 are safe to destroy without reducing data durability.')
    driver.fail(3, 0, { immediate: true })
    driver.report(() => ['active', 'recovering'])
    expect(driver.run('osd safe-to-destroy 3').rc).toBe(EAGAIN)
    driver.report()
    expect(driver.run('osd safe-to-destroy 3').rc).toBe(0)
    expect(driver.run('osd purge 3').rc).toBe(-1)
    expect(driver.run('osd purge 3 --yes-i-really-mean-it')).toMatchObject({ rc: 0, outs: 'purged osd.3' })
    expect(driver.map.exists(3)).toBe(false)
    expect(driver.run('osd safe-to-destroy 3').rc).toBe(0)
  })
})

describe('data', () => {
  it('moves little more than it must when an OSD comes or goes', () => {
    const OSDS = 12
    const PGS = 512
    const driver = new MapDriver()
    for (let osd = 0; osd < OSDS; osd++)
      driver.boot(osd, { host: `host${osd % 4}`, uuid: `00000000-0000-0000-0000-${String(osd).padStart(12, '0')}` })
    driver.run('osd crush rule create-replicated by-host default host')
    driver.run(`osd pool create data ${PGS} ${PGS} replicated by-host`)
    const sets = (): number[][] => [...driver.map.pgsOfPool(1)].map((pg) => [...driver.map.pgToUpActing(pg).up])
    const copiesMoved = (before: number[][], after: number[][]): number =>
      after.reduce((sum, up, i) => sum + up.filter((osd) => !(before[i] as number[]).includes(osd)).length, 0)
    const before = sets()
    driver.boot(OSDS, { host: 'host4', uuid: `00000000-0000-0000-0000-${String(OSDS).padStart(12, '0')}` })
    const grown = sets()
    const onNew = grown.flat().filter((osd) => osd === OSDS).length
    // A new OSD must get its share; what moves besides is CRUSH's own shuffling.
    expect(onNew).toBeGreaterThan((PGS * 3) / (OSDS + 1) / 2)
    expect(copiesMoved(before, grown)).toBeLessThan(1.6 * onNew)
    driver.fail(OSDS, 0, { immediate: true })
    driver.run(`osd out ${OSDS}`)
    driver.run(`osd purge ${OSDS} --yes-i-really-mean-it`)
    expect(sets()).toEqual(before)
  })
})
