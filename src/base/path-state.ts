// The states of the network path from one daemon to another, as a probe finds them (src/msg/probe.ts), and their descriptions.

const MTU = 'the MTU is probably wrong'

const DESCRIPTIONS = {
  works: (from, to) => `${from} reaches ${to}`,
  refused: (from, to) => `the connections from ${from} to ${to} are refused`,
  unreachable: (from, to) => `${from} cannot connect to ${to}`,
  'tls-stalls': (from, to) =>
    `the TLS handshake from ${from} to ${to} stalls, so ${MTU}, unless the path is very slow or lossy, or ${to} hangs`,
  silent: (from, to) => `${from} connects to ${to}, but gets no answer`,
  'drops-large': (from, to) => `large packets between ${from} and ${to} are lost in both directions, so ${MTU}`,
  'drops-large-outward': (from, to) => `large packets from ${from} to ${to} are lost, so ${MTU}`,
  'drops-large-inward': (from, to) => `large packets from ${to} to ${from} are lost, so ${MTU}`,
  slow: (from, to) => `the path from ${from} to ${to} is very slow, loses packets or fails intermittently`,
} satisfies Record<string, (from: string, to: string) => string>

/** The names are sent in reports, so they never change. */
export type PathState = keyof typeof DESCRIPTIONS

export const isPathState = (text: string): text is PathState => Object.hasOwn(DESCRIPTIONS, text)

/** Returns a clause that states what a probe from `from` to `to` has found. */
export const describePath = (state: PathState, from: string, to: string): string => DESCRIPTIONS[state](from, to)

/** Whether only large packets are lost, while the peer answers small packets promptly. */
export const isMtuState = (state: string): boolean => state.startsWith('drops-large')
/** Whether a path that is merely saturated can be in this state. */
export const isSlowState = (state: PathState): boolean => state === 'slow' || state === 'silent' || state === 'tls-stalls'
