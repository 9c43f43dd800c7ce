import { describe, expect, test } from 'vitest'
import type { pb } from '../../../proto/mod.ts'
import { fromUtf8 } from '../../../src/base/mod.ts'
import { findMds } from '../../../src/cephfs/client/tell.ts'
import { runTellOsd } from '../../../src/cli/ceph/tell/daemons.ts'
import { runTell } from '../../../src/cli/ceph/tell/run.ts'
import { daemonCommandOf, tellTools } from '../../../src/cli/ceph/tell/usage.ts'
import type { Globals } from '../../../src/cli/common/globals.ts'
import { type CliIo, UsageError } from '../../../src/cli/common/io.ts'
import { namesOf } from '../../../src/cli/common/tool.ts'
import { type Rados, RadosError } from '../../../src/librados/mod.ts'
import type { FSMap } from '../../../src/maps/mod.ts'
import { type DaemonState, daemonCommandReply } from '../../../src/mds/daemon-commands.ts'

describe('tell', () => {
  test('options may be among the words', () => {
    expect(daemonCommandOf('osd', ['injectargs', '--osd-max-backfills', '3', '--a=1'])).toEqual({
      prefix: 'injectargs',
      injected_args: ['--osd-max-backfills', '3', '--a=1'],
    })
    expect(daemonCommandOf('osd', ['bench', '1000'])).toEqual({ prefix: 'bench', count: '1000' })
    expect(daemonCommandOf('osd', ['perf', 'dump', 'osd'])).toEqual({ prefix: 'perf dump', logger: 'osd' })
    expect(() => daemonCommandOf('osd', ['injectargs'])).toThrow(/missing argument INJECTED_ARGS/)
    expect(() => daemonCommandOf('osd', ['perf', 'dmp'])).toThrow("did you mean 'tell osd.N perf dump'?")
    expect(() => daemonCommandOf('osd', ['heap', 'stats'])).toThrow(/memory/)
  })
  test('words become a command', () => {
    const tellCommand = (words: string[]) => daemonCommandOf('mds', words)
    expect(tellCommand(['session', 'ls'])).toEqual({ prefix: 'session ls' })
    expect(tellCommand(['session', 'evict', 'id=4123'])).toEqual({ prefix: 'session evict', id: '4123' })
    expect(tellCommand(['session', 'evict', '4123'])).toEqual({ prefix: 'session evict', id: '4123' })
    expect(tellCommand(['scrub', 'start', '/a=b', 'recursive,force'])).toEqual({
      prefix: 'scrub start',
      path: '/a=b',
      scrubops: 'recursive,force',
    })
    for (const wrong of [['session'], ['session', 'ls', 'x'], ['reboot'], []]) expect(() => tellCommand(wrong)).toThrow(UsageError)
  })
  test('one monitor answers what all know alike, if it is there', async () => {
    const asked: unknown[] = []
    const rados = {
      monCommand: async (command: { prefix: string }) => {
        asked.push(command.prefix)
        const text = command.prefix === 'mon dump' ? JSON.stringify({ mons: [{ name: 'a' }] }) : 'HEALTH_OK'
        return { rc: 0, outs: '', out: new TextEncoder().encode(text) }
      },
    }
    let out = ''
    const io = {
      format: 'plain',
      out: (text: string | Uint8Array) => void (out += typeof text === 'string' ? text : fromUtf8(text)),
      err() {},
    }
    const tell = (words: string): Promise<number> =>
      runTell(words.split(' '), { format: 'plain' } as Globals, io as unknown as CliIo, async () => rados as unknown as Rados)
    expect(await tell('mon.a health')).toBe(0)
    expect(out).toBe('HEALTH_OK\n')
    expect(asked).toEqual(['mon dump', 'health'])
    await expect(tell('mon.b health')).rejects.toThrow('mon.b does not exist; the monitors are mon.a')
    await expect(tell('mon.a healthy')).rejects.toThrow(UsageError)
  })
  test('every OSD that is up replies, and a failing OSD does not stop the others', async () => {
    const asked: unknown[] = []
    const rados = {
      osdMap: { osds: [0, 1, 2, 3].map((id) => ({ id, up: id !== 2 })) },
      tellOsd: async (id: number, command: unknown) => {
        asked.push(command)
        if (id === 1) throw new RadosError('ETIMEDOUT', 'no answer')
        return { text: '', json: { id } }
      },
    }
    let [out, err] = ['', '']
    const io = { format: 'json', out: (text: string) => void (out += text), err: (text: string) => void (err += text) } as unknown as CliIo
    expect(await runTellOsd('*', ['config', 'get', 'osd_max_backfills'], io, async () => rados as unknown as Rados)).toBe(110)
    expect([out, err]).toEqual(['osd.0: {"id":0}\nosd.3: {"id":3}\n', 'osd.1: no answer'])
    expect(asked[0]).toEqual({ prefix: 'config get', var: 'osd_max_backfills' })
    await expect(runTellOsd('x', ['version'], io, async () => rados as unknown as Rados)).rejects.toThrow(UsageError)
  })
  test('a daemon is named by its name, its rank, or the rank of another file system', () => {
    const daemons = ['a', 'b', '0'].map((name) => ({ name }))
    const map = {
      filesystems: [{ fscid: 1 }],
      daemonByName: (name: string) => daemons.find((d) => d.name === name),
      fsByName: (name: string) => (name === 'second' ? { fscid: 2 } : undefined),
      holder: (fscid: number, rank: number) => ({ name: `${fscid}:${rank}` }),
    } as unknown as FSMap
    expect(['a', '0', '1', 'second:3', 'third:0', 'x'].map((who) => findMds(map, who)?.name)).toEqual([
      'a',
      '0',
      '1:1',
      '2:3',
      undefined,
      undefined,
    ])
  })
  test('a metadata server that stands by answers for itself, and says why it answers nothing else', () => {
    const me = { name: 'b', gid: 7, state: 'up:standby', rank: -1, fsName: '', mapEpoch: 3, serves: false }
    const ask = (prefix: string, of: object = me, caps = 'allow *') => {
      const answer = daemonCommandReply(of as DaemonState, { peer: 'client.x', caps }, {
        tid: 1,
        cmd: JSON.stringify({ prefix }),
      } as pb.MdsCommand)
      return answer && [answer.body.rc, answer.body.outs, answer.data.byteLength > 0 ? JSON.parse(fromUtf8(answer.data)) : undefined]
    }
    expect(ask('status')?.[2]).toMatchObject({ whoami: -1, state: 'up:standby' })
    expect(ask('session ls')).toEqual([-11, "mds.b is up:standby: send 'session ls' to the active MDS of a file system", undefined])
    expect(ask('session ls', { ...me, serves: true })).toBeUndefined()
    expect(ask('status', me, 'allow rw')?.[0]).toBe(-13)
    // What can be typed is there.
    expect(ask('help')?.[2]).toEqual(namesOf(tellTools.mds).sort())
  })
})
