// A mount and the connection beneath it.
import { expect, test, vi } from 'vitest'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { useSite } from '../../absence/site.ts'

const site = useSite({ mds: 1 })

test("closing the connection ends a mount's session, keeps what it wrote, and leaves its cleanup working", async () => {
  const rados = await site.connect('sepiola')
  const fs = await FileSystem.mount(rados)
  const file = await fs.open('/file', 'w')
  await file.write('written')
  await file.flock('exclusive')
  await rados.close()
  await expect(fs.mkdir('/later')).rejects.toMatchObject({ code: 'ESHUTDOWN' })
  await expect(FileSystem.mount(rados)).rejects.toMatchObject({ code: 'ESHUTDOWN' })
  expect(rados.onClose.size).toBe(0)

  await using other = await FileSystem.mount(site.admin)
  await using again = await other.open('/file')
  await again.flock('exclusive')
  expect(await again.readFile('utf8')).toBe('written')
  await fs.unmount()
})

test('a watch keeps the program running only if it is persistent', async () => {
  const rados = await site.connect('sepiola')
  await using fs = await FileSystem.mount(rados)
  const [begin, end] = [vi.spyOn(rados.awaited, 'begin'), vi.spyOn(rados.awaited, 'end')]
  const { onDead } = FileSystem.mountOf(fs).client
  for (const persistent of [true, false]) {
    const [stop, listeners] = [new AbortController(), onDead.size]
    const next = fs.watch('/', { persistent, signal: stop.signal, intervalMs: 1_000_000 }).next()
    await expect.poll(() => onDead.size).toBeGreaterThan(listeners)
    expect(begin.mock.calls.length - end.mock.calls.length).toBe(persistent ? 1 : 0)
    stop.abort()
    await expect(next).rejects.toMatchObject({ name: 'AbortError' })
  }
})

test('a FIFO cannot be opened', async () => {
  await using fs = await FileSystem.mount(site.admin)
  const { names, paths } = FileSystem.mountOf(fs).client
  await names.mknod(await paths.place('/pipe', 'EEXIST'), fs.constants.S_IFIFO | 0o644, 0)
  await expect(fs.open('/pipe')).rejects.toMatchObject({ code: 'ENXIO' })
})
