// The system's service manager and accounts: where units are stored, which user owns a path, and notifications to systemd.
import { execFile, spawnSync } from 'node:child_process'
import { mkdtempSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { logUnless } from '../../base/expected-errors.ts'
import { processLog } from '../../base/log.ts'
import { Lock } from '../scheduling/lock.ts'
import { removeEmptyFolder } from './removal.ts'
import { runtimeWords } from './runtime.ts'
import { thisSystem } from './system.ts'

export type ServiceManager = 'systemd' | 'launchd'

export const thisManager: ServiceManager | undefined = thisSystem === 'linux' ? 'systemd' : thisSystem === 'macos' ? 'launchd' : undefined
export const UNIT_FOLDERS: Readonly<Record<ServiceManager, string>> = { systemd: '/etc/systemd/system', launchd: '/Library/LaunchDaemons' }

/** The folders that each of systemd's sandbox settings hides or makes read-only. */
export const SANDBOXED_FOLDERS = {
  'ProtectSystem=full': ['/usr', '/boot', '/efi', '/etc'],
  'ProtectHome=yes': ['/home', '/root', '/run/user'],
  'PrivateTmp=yes': ['/tmp', '/var/tmp'],
  'PrivateDevices=yes': ['/dev'],
} as const

/** Returns the command that runs a script on this runtime. */
export const commandFor = (script: string): string[] => [process.execPath, ...runtimeWords([]), script]

function askId(...words: string[]): string | undefined {
  const { status, stdout } = spawnSync('id', words, { encoding: 'utf8' })
  return status === 0 ? stdout.trim() : undefined
}
/** Returns undefined if the user does not exist. */
export const userIdOf = (name: string): number | undefined => [askId('-u', '--', name)].map((id) => (id ? Number(id) : undefined))[0]
/** Returns the name of a path's owner, or undefined if that is root or has no name. */
export function unprivilegedOwnerOf(path: string): string | undefined {
  const { uid } = statSync(path)
  return uid === 0 ? undefined : askId('-un', String(uid))
}

/** If this process runs as root, returns the id of the other user who owns a file. That user could not use the files that root creates. */
export function ownerOtherThanRoot(path: string): number | undefined {
  const owner = process.geteuid?.() === 0 && statSync(path, { throwIfNoEntry: false })?.uid
  return owner && ownerOfNewFiles(dirname(path)) === 0 ? owner : undefined
}

/** Some file systems, such as NFS with root_squash, give root's files to another user. Returns undefined if the folder is read-only. */
function ownerOfNewFiles(folder: string): number | undefined {
  try {
    const probe = mkdtempSync(join(folder, '.owner-'))
    const { uid } = statSync(probe)
    removeEmptyFolder(probe)
    return uid
  } catch (error) {
    return logUnless(error, processLog, `cannot create a folder in ${folder}`, 'EROFS', 'EACCES')
  }
}

const NOTIFY_TIMEOUT_MS = 10_000

/**
 * Returns a function that sends assignments such as READY=1 to systemd, in order, or does nothing if systemd did not start this process.
 * Node has no datagram sockets of the Unix domain, so `systemd-notify` sends them. The daemons do not inherit the socket.
 */
export function takeNotifier(onFailure: (why: string) => void): (...assignments: string[]) => Promise<void> {
  const env = { ...process.env }
  delete process.env['NOTIFY_SOCKET']
  const sending = new Lock()
  const send = (assignments: string[]): Promise<void> =>
    new Promise((resolve) => {
      execFile('systemd-notify', assignments, { env, timeout: NOTIFY_TIMEOUT_MS }, (error) => {
        if (error) onFailure(`cannot notify systemd: ${error.message.trim()}`)
        resolve()
      })
    })
  return (...assignments) => (env['NOTIFY_SOCKET'] ? sending.run(() => send(assignments)) : Promise.resolve())
}
