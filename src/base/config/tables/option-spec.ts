// OptionSpec: the declaration of one configuration option.

export interface OptionSpec {
  readonly type: 'number' | 'string' | 'boolean'
  readonly default: number | string | boolean
  readonly min?: number
  readonly max?: number
  /** For a string that is a list: the allowed words. At least one is required. */
  readonly words?: readonly string[]
  /** For a string: it must be empty or an HTTP or HTTPS URL. */
  readonly isUrl?: true
  /** The cluster format that introduced the option, if it is above 2. Earlier releases do not start with it in cluster.json. */
  readonly format?: number
  /** A daemon reads it before it has the monitors' configuration, so only its start-up arguments count. */
  readonly isReadAtStart?: true
  readonly description: string
  readonly takesEffect: 'immediately' | 'on restart'
}
