// Commands in the audit log. Every client that may read the cluster log sees them, so stored values, which may be secret, are left out.
const COMMAND_CHARS_MAX = 1000
const STORES_VALUE = ['config-key set', 'config-key put']

/** A command as the audit log shows it. */
export function auditedCommand(args: { readonly prefix: string; readonly key?: unknown }): string {
  const { prefix, key } = args
  return JSON.stringify([STORES_VALUE.includes(prefix) ? { prefix, key } : args]).slice(0, COMMAND_CHARS_MAX)
}

/** An entry of the audit log without the value that earlier releases wrote into it. */
export function withoutStoredValue(text: string): string {
  const prefix = text.includes('"val":') ? STORES_VALUE.find((one) => text.includes(`"prefix":"${one}"`)) : undefined
  return prefix ? `${text.slice(0, text.indexOf(' cmd='))} cmd=${auditedCommand({ prefix })}: dispatch` : text
}
