import { describe, expect, it } from 'vitest'
import { isNewInterval } from '../../../../../src/osd/core/intervals.ts'
import { threeOsds } from '../map-driver.ts'

describe('pg repeer', () => {
  it('begins a new interval and leaves the PG to the same primary', () => {
    const driver = threeOsds()
    driver.run('osd pool create data 4')
    const before = driver.map
    const pg = { pool: 1, seed: 2 } as Parameters<typeof before.pgToUpActing>[0]
    expect(driver.run('pg repeer 1.2')).toMatchObject({ rc: 0, afterCommit: true })
    expect(driver.map.epoch).toBe(before.epoch + 2)
    const between = driver.services.osdmap.mapAt(before.epoch + 1)
    if (!between) throw new Error('the epoch between is kept')
    const [was, then, now] = [before, between, driver.map].map((map) => map.pgToUpActing(pg))
    expect(now).toEqual(was)
    expect(isNewInterval(pg, was as never, before as never, then as never, between as never)).toBe(true)
    expect(isNewInterval(pg, then as never, between as never, now as never, driver.map as never)).toBe(true)
    for (const seed of [0, 1, 3]) expect(between.pgToUpActing({ ...pg, seed })).toEqual(before.pgToUpActing({ ...pg, seed }))
  })
  it('keeps a primary_temp that an administrator has set, and says where it cannot help', () => {
    const driver = threeOsds()
    driver.run('osd pool create data 4')
    const { acting, actingPrimary } = driver.map.pgToUpActing({ pool: 1, seed: 0 } as never)
    const other = acting.find((id) => id !== actingPrimary)
    driver.run(`osd primary-temp 1.0 ${other}`)
    driver.run('pg repeer 1.0')
    expect(driver.map.pgToUpActing({ pool: 1, seed: 0 } as never).actingPrimary).toBe(other)
    for (const osd of [1, 2]) driver.fail(osd, 0, { immediate: true })
    expect(driver.run('pg repeer 1.0')).toMatchObject({ rc: -11, outs: expect.stringContaining('only osd.0') })
    expect(driver.run('pg repeer 1.77').rc).toBe(-2)
  })
})
