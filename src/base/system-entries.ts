// The entries that file systems, file managers and NAS products create in a folder by themselves. They are never removed, and never a
// reason to refuse a folder.

const NAMES: ReadonlySet<string> = new Set(
  Object.values({
    fileSystems: ['lost+found', '.snapshot', '.snapshots', '.zfs', 'aquota.user', 'aquota.group', '.directory', '.Trash'],
    apple: ['.DS_Store', '._.DS_Store', '.fseventsd', '.Trashes', '.Spotlight-V100', '.TemporaryItems', '.AppleDouble', '.AppleDB'],
    windows: ['Thumbs.db', 'desktop.ini', 'System Volume Information', '$RECYCLE.BIN'],
    synology: ['@eaDir', '@tmp', '#recycle', '#snapshot', '.SynologyWorkingDirectory'],
    qnap: ['@Recycle', '@Recently-Snapshot', '.@__thumb', '.@upload_cache', '.streams'],
    samba: ['.recycle', '.Recycle.Bin', '.windows'],
  })
    .flat()
    .map((name) => name.toLowerCase()),
)

export const isSystemEntry = (name: string): boolean => NAMES.has(name.toLowerCase()) || /^\.(?:nfs[0-9a-f]{8,}|Trash-\d+)$/.test(name)
