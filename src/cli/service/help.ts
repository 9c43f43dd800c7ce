// The usage and help texts of `sepiola service`.

export const serviceUsage = 'sepiola service install|print|uninstall|run [--dir D] [OPTIONS] [-- server DIR [SERVER OPTIONS]]'

export const serviceHelp = `usage: ${serviceUsage}

Runs the cluster in a data directory as a systemd or launchd service, which starts at boot. Create the cluster first, with 'sepiola up',
'sepiola join' or 'sepiola server'. The service starts it with its saved settings. For a server, put its command line after -- instead.

  install                    write the unit, and print the commands that enable it; a file that this command did not write is never replaced
  print                      print the unit
  uninstall                  remove the unit; the data stays. With --dir, only if the unit runs that directory
  run                        the command in the unit: wait for the addresses and disks, start the daemons, and restart failed daemons

Options of install and print:
  --user NAME                the user who runs the daemons; not root (default: the owner of D, or sepiola if root owns D)

Options of install, print and uninstall:
  --unit NAME                the name of the service (default: sepiola)
  --manager systemd|launchd  the kind of unit (default: launchd on macOS, systemd on Linux)

Options of install and uninstall:
  --unit-dir FOLDER          the folder of the unit (default: the service manager's folder for the units of the system)

Options of install, print and run:
  --wait SECONDS             how long to wait for the addresses and disks, up to 3600 (default: 90); an OSD whose disk comes later starts then
  --variables FILE           a file of NAME=VALUE lines with a server's variables, such as MINIO_ROOT_PASSWORD; the unit holds only its path

The monitor commands 'service dump' and 'service perf' are unrelated: they report on the S3 gateways.`
