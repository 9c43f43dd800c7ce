// The text of a systemd unit. Quoting follows systemd.syntax(7), and the specifiers and variables of systemd.unit(5) and systemd.service(5).
import { SANDBOXED_FOLDERS } from '../../env/node/service-manager.ts'
import { UsageError } from '../common/io.ts'
import { OPEN_FILES_MAX, RESTART_SECONDS, type ServiceDefinition, START_SECONDS, STOP_SECONDS } from './definition.ts'

const quoted = (word: string): string => `"${word.replace(/["\\]/g, '\\$&').replaceAll('%', '%%')}"`

/** systemd expands variables in the arguments, but not in the program's path. */
function commandLine([program = '', ...args]: readonly string[]): string {
  if (/["'\\]/.test(program))
    throw new UsageError(`systemd cannot run ${program}, because its path contains a quote or a backslash: install Node in another folder`)
  return [quoted(program), ...args.map((arg) => quoted(arg).replaceAll('$', () => '$$'))].join(' ')
}

/** Returns the sandbox settings that hide nothing that the service needs. */
function sandboxFor(paths: readonly string[], written: string): string[] {
  const isIn = (folders: readonly string[], path: string): boolean => folders.some((folder) => `${path}/`.startsWith(`${folder}/`))
  return Object.entries(SANDBOXED_FOLDERS).flatMap(([setting, folders]) => {
    // This setting only makes its folders read-only, which suits the program.
    const needed = setting.startsWith('ProtectSystem') ? [written] : [written, ...paths]
    return needed.some((path) => isIn(folders, path)) ? [] : setting
  })
}

export function systemdUnit({ name, user, command, dir, paths, waitSeconds, hasPrivilegedPort }: ServiceDefinition): string {
  const capabilities = hasPrivilegedPort ? 'CAP_NET_BIND_SERVICE' : ''
  return `[Unit]
Description=Sepiola object store (${name})
Wants=network-online.target
After=network-online.target local-fs.target
# The disks of the OSDs are not required, so that one dead disk does not stop the others. The service itself waits for them.
RequiresMountsFor=${quoted(dir)}
StartLimitIntervalSec=0

[Service]
Type=notify
NotifyAccess=all
User=${user}
ExecStart=${commandLine(command)}
Restart=on-failure
RestartSec=${RESTART_SECONDS}
TimeoutStartSec=${waitSeconds + START_SECONDS + STOP_SECONDS}
TimeoutStopSec=${STOP_SECONDS}
# The main process stops the daemons in order, and restarts a daemon that the kernel has killed.
KillMode=mixed
OOMPolicy=continue
SyslogIdentifier=${name}
LimitNOFILE=${OPEN_FILES_MAX}
# A core dump would hold keys.
LimitCORE=0
UMask=0077

${sandboxFor(paths, dir).join('\n')}
NoNewPrivileges=yes
CapabilityBoundingSet=${capabilities}
AmbientCapabilities=${capabilities}
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
LockPersonality=yes
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM

[Install]
WantedBy=multi-user.target
`
}
