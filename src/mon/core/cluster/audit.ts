// The audit log format of commands. Any client that can read the cluster log sees these entries, so config-key values and webhook URLs,
// which may be secret, are omitted.
const COMMAND_CHARS_MAX = 1000
const STORES_VALUE = ['config-key set', 'config-key put']

/** Formats a command for the audit log. */
export function auditedCommand(args: { readonly prefix: string; readonly key?: unknown }): string {
  const { prefix, key } = args
  return JSON.stringify([STORES_VALUE.includes(prefix) || prefix === 'health webhook set' ? { prefix, key } : args]).slice(
    0,
    COMMAND_CHARS_MAX,
  )
}

/** Removes the config-key value that earlier releases wrote into an audit log entry. */
export function withoutStoredValue(text: string): string {
  const prefix = text.includes('"val":') ? STORES_VALUE.find((one) => text.includes(`"prefix":"${one}"`)) : undefined
  return prefix ? `${text.slice(0, text.indexOf(' cmd='))} cmd=${auditedCommand({ prefix })}: dispatch` : text
}
