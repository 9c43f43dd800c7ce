// The allowlist of commands that the dashboard may run, by their first words. None accesses local files or runs indefinitely.

/** `*` matches any word, and `/` any absolute path. Without a path, `fs rm` would remove a file system. */
const allowed: readonly string[] = [
  'cluster ls|kill|start|pause|resume|partition|heal|inject|add-osd|add-mon|add-mds|add-rgw',
  'osd out|in|down|reweight|set|unset|scrub|deep-scrub|repair',
  'osd pool ls|create|rm|rename|set|set-quota|application|mksnap|rmsnap',
  'osd erasure-code-profile ls|get|set',
  'osd crush rule ls',
  'pg scrub|deep-scrub|repair',
  'pg * query',
  'tell * injectdataerr',
  'rados list-inconsistent-obj',
  'rados bench 10|30',
  'config dump',
  'config set|rm osd osd_recovery_sleep_ms',
  'df',
  'damage ls',
  'disk ls',
  'backup status',
  'auth ls|get|get-or-create|caps|rm',
  'user ls|info|stats|create|modify|suspend|enable|rm',
  'key create|rm',
  'quota set|enable|disable',
  'bucket rm|stats',
  'replication status|failures|retry',
  'replication target list',
  'fs mkdir|mv|ln|snap',
  'fs rm /',
  'fs rm -r /',
  'rados rm|mksnap|rmsnap|rollback',
  'rbd ls|info|du|create|resize|rename|rm|clone|flatten|children|snap',
  'rbd pool init',
  'rbd namespace ls',
]

const patterns = allowed.map((line) => line.split(' ').map((choices) => choices.split('|')))
const fits = (choice: string, word: string): boolean => choice === '*' || (choice === '/' ? word.startsWith('/') : choice === word)

const namesLocalPath = (words: readonly string[]): boolean => words[0] === 'cluster' && words.some((word) => /^--disk(=|$)/.test(word))

export const isAllowed = (words: readonly string[]): boolean =>
  !namesLocalPath(words) &&
  patterns.some((pattern) => pattern.every((choices, i) => i < words.length && choices.some((one) => fits(one, words[i] as string))))
