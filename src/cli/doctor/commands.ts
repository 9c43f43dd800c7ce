// Makes the commands in a finding work when they are pasted in any directory: each gets the flags with which the doctor reached the cluster.
import { resolve } from 'node:path'
import { withFlags } from '../../base/text/quoted-commands.ts'
import { folderOf } from '../../datadir/nearby.ts'
import { commandWord } from '../../env/node/mod.ts'
import type { Globals } from '../common/globals.ts'
import type { Finding } from './finding.ts'

function flagsFor(command: string, { dir, mon, isMonFromConf, conf, keyring, tlsCa, name }: Globals): string {
  const folder = `--dir ${mon === undefined ? commandWord(folderOf(dir)) : 'DIR'}`
  // These commands act on the folder of one machine, and not through the monitors.
  if (command.startsWith('cluster ')) return folder
  const given = {
    conf: conf && resolve(conf),
    mon: isMonFromConf ? undefined : mon,
    // Without --keyring, the key of a remote cluster comes from the folder.
    dir: mon === undefined || keyring === undefined ? folderOf(dir) : undefined,
    keyring: keyring && resolve(keyring),
    'tls-ca': tlsCa && resolve(tlsCa),
    name: name === 'client.admin' ? undefined : name,
  }
  return Object.entries(given)
    .flatMap(([flag, value]) => (value === undefined ? [] : `--${flag} ${commandWord(value)}`))
    .join(' ')
}

export function withPasteableCommands<F extends Finding>(finding: F, globals: Globals): F {
  const complete = (text: string): string => withFlags(text, (command) => flagsFor(command, globals))
  return { ...finding, cause: complete(finding.cause), ...(finding.remedy !== undefined && { remedy: complete(finding.remedy) }) }
}
