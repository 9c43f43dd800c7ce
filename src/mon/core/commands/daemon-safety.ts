// `ceph mon ok-to-stop` and `ceph mds ok-to-stop`: check that the cluster stays available without these daemons. For OSDs, see
// osd/safety.ts.
import { SepiolaError } from '../../../base/mod.ts'
import { answer, listArg } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import type { FsMapService } from '../fsmap/service.ts'
import { invalid, missing } from './args.ts'

const ids = (request: CommandRequest, type: string): string[] => {
  const names = listArg(request, 'ids').map((id) => id.replace(`${type}.`, ''))
  if (names.length === 0) throw invalid(`no daemons given: expected one or more ${type} names`)
  return names
}

function mons(request: CommandRequest, { mons: all, quorum }: MonContext): CommandResult {
  const stopping = ids(request, 'mon')
  const stranger = stopping.find((id) => !all.some(({ name }) => name === id))
  if (stranger !== undefined) throw missing(`mon.${stranger} does not exist`)
  const left = quorum.filter((name) => !stopping.includes(name))
  if (left.length <= all.length / 2)
    throw new SepiolaError(
      'EBUSY',
      `not enough monitors would be available (${left.join(',')}) after stopping mons [${stopping.join(',')}]`,
    )
  const text = `quorum should be preserved (${left.join(',')}) after stopping [${stopping.join(',')}]`
  return { rc: 0, outs: text, out: '' }
}

function mdss({ map }: FsMapService, request: CommandRequest): CommandResult {
  const stopping = ids(request, 'mds')
  const daemons = map?.daemons ?? []
  const stranger = stopping.find((id) => !daemons.some(({ name }) => name === id))
  if (stranger !== undefined) throw missing(`mds.${stranger} does not exist`)
  const serving = daemons.filter(({ name, rank }) => stopping.includes(name) && rank >= 0)
  const spare = daemons.filter(({ name, state }) => !stopping.includes(name) && state === 'up:standby')
  if (serving.length > spare.length) {
    const names = serving.map(({ name }) => `mds.${name}`).join(', ')
    throw new SepiolaError('EBUSY', `insufficient standby MDS daemons to stop ${names}: ${spare.length} available`)
  }
  return answer(request, { ok_to_stop: true }, '', `should be safe to stop ${stopping.map((name) => `mds.${name}`).join(', ')}`)
}

export function daemonSafetyCommands(fsmap: FsMapService): Command[] {
  return [
    {
      prefix: 'mon ok-to-stop',
      description: 'check whether mon(s) can be safely stopped without reducing immediate availability',
      args: ['ids*'],
      permission: 'r',
      countsQuorum: true,
      run: mons,
    },
    {
      prefix: 'mds ok-to-stop',
      description: 'check whether stopping the specified MDS would reduce immediate availability',
      args: ['ids*'],
      permission: 'r',
      run: (request) => mdss(fsmap, request),
    },
  ]
}
