// Link: the input of the recovery arrows.

/** An arrow between two elements, named by their `data-anchor`. */
export interface Link {
  readonly from: string
  readonly to: string
  readonly objectsPerSecond: number
}
